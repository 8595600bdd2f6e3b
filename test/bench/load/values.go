package main

import (
	"crypto/rand"
	"strings"
	"sync/atomic"
)

const (
	// Random values are slices of one pool, so that making a value costs the client nothing.
	poolOffsets = 1 << 24
	// The stride is odd, so every offset is used once before any repeats. It is near the golden
	// section of the pool, which keeps the offsets of consecutive values far apart.
	poolStride = 10_368_889
)

// value is one repeated letter.
func value(s settings) string {
	return strings.Repeat("v", s.valueBytes)
}

// values returns a source of values that is safe for concurrent use.
func values(s settings) func() string {
	if !s.isRandom {
		text := value(s)
		return func() string { return text }
	}
	bytes := make([]byte, poolOffsets+s.valueBytes)
	checkCall(rand.Read(bytes))
	pool := string(bytes)
	var position atomic.Uint64
	return func() string {
		offset := int(position.Add(poolStride) % poolOffsets)
		return pool[offset : offset+s.valueBytes]
	}
}
