import type { Socket } from "node:dgram";

const TYPE = { A: 1, SRV: 33 } as const;
const NAME_ERROR = 3;

/** The target of an SRV record. */
interface Target {
  readonly host: string;
  readonly port: number;
}

/** A UDP name server for a few names. They may change at any time, so its responses must not be cached. */
export class DnsServer implements Disposable {
  readonly addresses = new Map<string, readonly string[]>();
  readonly services = new Map<string, readonly Target[]>();
  /** Names that were queried before they had records. */
  readonly askedInVain = new Set<string>();
  /** Names whose queries get no response. */
  readonly ignored = new Set<string>();
  readonly #socket: Socket;

  /** Takes ownership of a bound socket. */
  constructor(socket: Socket) {
    this.#socket = socket;
    socket.on("message", (query, from) => {
      if (this.ignored.has(nameAt(query, 12).name)) return;
      socket.send(this.#answer(query), from.port, from.address, () => {}); // the host may be gone
    });
  }

  /** RFC 1035, 4.1: the question, followed by its answers. */
  #answer(query: Buffer): Buffer {
    const { name, end } = nameAt(query, 12);
    const type = query.readUInt16BE(end);
    const addresses = this.addresses.get(name);
    const targets = this.services.get(name);
    const records =
      type === TYPE.A && addresses !== undefined
        ? addresses.map((address) => Buffer.from(address.split(".").map(Number)))
        : type === TYPE.SRV && targets !== undefined
          ? targets.map(srvData)
          : [];
    const isKnown = addresses !== undefined || targets !== undefined;
    if (!isKnown) this.askedInVain.add(name);
    const head = Buffer.alloc(12);
    head.writeUInt16BE(query.readUInt16BE(0), 0);
    head.writeUInt16BE(0x8580 | (isKnown ? 0 : NAME_ERROR), 2); // an authoritative answer, recursion available
    head.writeUInt16BE(1, 4);
    head.writeUInt16BE(records.length, 6);
    const answers = records.map((data) => {
      const fields = Buffer.alloc(12);
      fields.writeUInt16BE(0xc00c, 0); // the name in the question
      fields.writeUInt16BE(type, 2);
      fields.writeUInt16BE(1, 4);
      fields.writeUInt16BE(data.length, 10); // preceded by a TTL of 0
      return Buffer.concat([fields, data]);
    });
    return Buffer.concat([head, query.subarray(12, end + 4), ...answers]);
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }
}

function nameAt(message: Buffer, start: number): { readonly name: string; readonly end: number } {
  const labels: string[] = [];
  let at = start;
  for (let length = message[at] ?? 0; length > 0; length = message[at] ?? 0) {
    labels.push(message.toString("latin1", at + 1, at + 1 + length).toLowerCase());
    at += 1 + length;
  }
  return { name: labels.join("."), end: at + 1 };
}

function srvData({ host, port }: Target): Buffer {
  const numbers = Buffer.alloc(6); // priority and weight 0
  numbers.writeUInt16BE(port, 4);
  const labels = host.split(".").map((label) => {
    return Buffer.concat([Buffer.from([label.length]), Buffer.from(label)]);
  });
  return Buffer.concat([numbers, ...labels, Buffer.alloc(1)]);
}
