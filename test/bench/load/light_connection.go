package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"net"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// The compression flag and the length that precede each gRPC message.
const messagePrefixBytes = 5

var errEnded = errors.New("the server ended the call or the connection")

// lightConnection speaks just enough gRPC for one call at a time, with small messages. With gRPC's
// library, the clients of a large fleet would need as much CPU time as the members. It never
// extends the server's window, which lasts for about a thousand responses.
type lightConnection struct {
	socket   net.Conn
	output   *bufio.Writer
	framer   *http2.Framer
	streamID uint32
}

func dialLight(host net.IP, endpoint string, deadline time.Time) (*lightConnection, error) {
	dialer := net.Dialer{Deadline: deadline, LocalAddr: &net.TCPAddr{IP: host}}
	socket, err := dialer.Dial("tcp", endpoint)
	if err != nil {
		return nil, err
	}
	output := bufio.NewWriterSize(socket, 256)
	framer := http2.NewFramer(output, bufio.NewReaderSize(socket, 256))
	output.WriteString(http2.ClientPreface)
	framer.WriteSettings()
	return &lightConnection{socket: socket, output: output, framer: framer}, nil
}

// open starts a call. Errors in writing are reported by the next receive.
func (c *lightConnection) open(path string) {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", path},
		{":authority", c.socket.RemoteAddr().String()},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	} {
		// Sensitive fields are not indexed, so the encoder need not outlast the call.
		encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1], Sensitive: true})
	}
	c.streamID = (c.streamID + 1) | 1
	c.framer.WriteHeaders(http2.HeadersFrameParam{
		StreamID: c.streamID, BlockFragment: block.Bytes(), EndHeaders: true,
	})
}

func (c *lightConnection) send(request interface{ Marshal() ([]byte, error) }, isLast bool) {
	message, err := request.Marshal()
	check(err)
	prefix := make([]byte, messagePrefixBytes)
	binary.BigEndian.PutUint32(prefix[1:], uint32(len(message)))
	c.framer.WriteData(c.streamID, isLast, append(prefix, message...))
}

// receive returns the next message of the current call.
func (c *lightConnection) receive(deadline time.Time) ([]byte, error) {
	c.socket.SetDeadline(deadline)
	for {
		if err := c.output.Flush(); err != nil {
			return nil, err
		}
		frame, err := c.framer.ReadFrame()
		if err != nil {
			return nil, err
		}
		isCurrent := frame.Header().StreamID == c.streamID
		switch frame := frame.(type) {
		case *http2.DataFrame:
			if isCurrent && len(frame.Data()) > 0 {
				return frame.Data()[messagePrefixBytes:], nil
			}
		case *http2.HeadersFrame:
			if isCurrent && frame.StreamEnded() {
				return nil, errEnded
			}
		case *http2.RSTStreamFrame:
			if isCurrent {
				return nil, errEnded
			}
		case *http2.GoAwayFrame:
			return nil, errEnded
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				c.framer.WriteSettingsAck()
			}
		case *http2.PingFrame:
			c.framer.WritePing(true, frame.Data)
		}
	}
}
