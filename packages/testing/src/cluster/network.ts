import { nextBelow, nextChance, type Prng, type VirtualClock } from "@conclave/base";
import type { Dial, RpcServer } from "@conclave/rpc";
import { Connection, type Wires } from "./connection.ts";

/** TCP's retransmission timeout. It doubles with each further loss of the packet. Milliseconds. */
const RETRANSMIT_MS = 200;
const RETRANSMITS_MAX = 4;

export interface NetworkSpeed {
  /** Each chunk gets a random delay up to this value. Milliseconds. */
  readonly delayMsMax: number;
}

interface Host {
  readonly server: RpcServer;
}

/** The latency and loss of one direction between two machines. */
export interface LinkWeather {
  readonly delayMs: number;
  /** The probability that a packet is lost. TCP retransmits it, which delays it and all later data. */
  readonly lossProbability: number;
}

/**
 * Simulates TCP connections: bytes arrive in order, or the connection breaks. While a direction is cut, nothing arrives and neither end
 * is notified. When it heals, the data in flight arrives, unless the connection was reset in the meantime.
 */
export class Network implements Wires {
  readonly #clock: VirtualClock;
  readonly #prng: Prng;
  readonly #speed: NetworkSpeed;
  readonly #hosts = new Map<string, Host>();
  readonly #slownessMs = new Map<string, number>();
  /** The conditions of each direction, by "from>to". */
  readonly #weather = new Map<string, LinkWeather>();
  /** The deferred callbacks of each paused machine. Bounded by its open timers and connections. */
  readonly #stopped = new Map<string, (() => void)[]>();
  /** "from>to" */
  readonly #cuts = new Set<string>();
  readonly #connections = new Set<Connection>();
  readonly #onDelivery: (from: string, to: string, bytes: number) => void;

  constructor(options: {
    clock: VirtualClock;
    prng: Prng;
    speed: NetworkSpeed;
    /** Called for every delivery, to trace the run. */
    onDelivery: (from: string, to: string, bytes: number) => void;
  }) {
    this.#clock = options.clock;
    this.#prng = options.prng;
    this.#speed = options.speed;
    this.#onDelivery = options.onDelivery;
  }

  listen(host: string, server: RpcServer): void {
    this.#hosts.set(host, { server });
  }

  /** Resets the connections of a process that has died. Only reachable peers notice. */
  kill(process: string): void {
    for (const connection of [...this.#connections]) connection.killProcess(process);
  }

  closePort(host: string): void {
    this.#hosts.delete(host);
  }

  /** Blocks traffic from `from` to `to`. The opposite direction is not affected. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`);
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.has(`${from}>${to}`);
  }

  /** Unblocks traffic from `from` to `to`, including the data in flight. */
  uncut(from: string, to: string): void {
    if (!this.#cuts.delete(`${from}>${to}`)) return;
    for (const connection of [...this.#connections]) connection.onHealed();
  }

  /** Null restores the network's default conditions. */
  setWeather(from: string, to: string, weather: LinkWeather | null): void {
    if (weather === null) this.#weather.delete(`${from}>${to}`);
    else this.#weather.set(`${from}>${to}`, weather);
  }

  clearWeather(): void {
    this.#weather.clear();
  }

  heal(): void {
    this.#cuts.clear();
    for (const connection of [...this.#connections]) connection.onHealed();
  }

  /** Breaks connections, each with the given probability. @returns how many */
  reset(probability: number): number {
    let count = 0;
    for (const connection of [...this.#connections]) {
      if (!nextChance(this.#prng, probability)) continue;
      connection.reset();
      count += 1;
    }
    return count;
  }

  /**
   * Breaks the connections between two machines immediately for `from`, but `lateMs` later for `to`, which first receives the data in
   * flight. Until then `to` treats the connection as alive, and can read its messages after those of a newer connection. TCP allows no
   * other reordering: within a connection, nothing is lost, duplicated or out of order.
   * @returns the number of connections
   */
  resetLate(from: string, to: string, lateMs: number): number {
    let count = 0;
    for (const connection of [...this.#connections]) {
      if (connection.resetLate(from, to, lateMs)) count += 1;
    }
    return count;
  }

  /**
   * Silences the open connections of a machine for good, as a firewall does that has lost its state. New connections work.
   * @param to only the connections that `machine` opened to this one
   * @returns the number of connections
   */
  silence(machine: string, to?: string): number {
    const affected = [...this.#connections].filter(({ ends }) => {
      const [near, far] = ends.map(({ place }) => place.machine);
      return to === undefined
        ? near === machine || far === machine
        : near === machine && far === to;
    });
    for (const connection of affected) connection.isSilenced = true;
    return affected.length;
  }

  /** Breaks every connection of one process. */
  resetOf(process: string): void {
    for (const connection of [...this.#connections]) {
      if (connection.ends.some(({ place }) => place.process === process)) connection.reset();
    }
  }

  /** Adds latency to everything that `machine` sends or receives. Milliseconds. */
  slowDown(machine: string, byMs: number): void {
    this.#slownessMs.set(machine, byMs);
  }

  /** Pauses a machine. Its messages are held until it resumes. */
  stop(machine: string): void {
    this.#stopped.getOrInsert(machine, []);
  }

  goOn(machine: string): void {
    const missed = this.#stopped.get(machine) ?? [];
    this.#stopped.delete(machine);
    for (const callback of missed) this.#clock.setTimer(0, callback);
    for (const connection of [...this.#connections]) connection.onHealed();
  }

  isStopped(machine: string): boolean {
    return this.#stopped.has(machine);
  }

  /** Runs the callback now or, if `machine` is paused, when it resumes. */
  whenRunning(machine: string, callback: () => void): void {
    const missed = this.#stopped.get(machine);
    if (missed === undefined) callback();
    else missed.push(() => this.whenRunning(machine, callback));
  }

  /** Returns the function with which `process` on `machine` connects to the listener `host` on machine `to`. */
  dialer(process: string, machine: string, to: string, host: string, announcesClose = false): Dial {
    return (_target, result) => {
      let isGivenUp = false;
      this.#clock.setTimer(this.drawDelayMs(), () => {
        // Without an answer from the other side, the dialer's own timeout ends the attempt.
        if (isGivenUp || this.isCut(machine, to) || this.isCut(to, machine)) return;
        if (this.isStopped(machine)) return; // The dialer's own timeout ends the attempt.
        const listener = this.#hosts.get(host);
        if (listener === undefined) {
          result.onFailed("connection refused", true);
          return;
        }
        const connection = new Connection(this, { process, machine }, { process: to, machine: to });
        connection.ends[0].announcesClose = announcesClose;
        this.#connections.add(connection);
        // The kernel completes the handshake for a paused process, which accepts the connection when it resumes.
        this.whenRunning(to, () => {
          if (!connection.ends[1].isClosed) listener.server.acceptLink(connection.ends[1]);
        });
        result.onLink(connection.ends[0]);
      });
      return () => {
        isGivenUp = true;
      };
    };
  }

  drawDelayMs(): number {
    return nextBelow(this.#prng, this.#speed.delayMsMax * 4 + 1) / 4;
  }

  drawTransitMs(from: string, to: string): number {
    const slowMs = (this.#slownessMs.get(from) ?? 0) + (this.#slownessMs.get(to) ?? 0);
    return this.drawDelayMs() + slowMs + this.#drawWeatherMs(from, to);
  }

  #drawWeatherMs(from: string, to: string): number {
    const weather = this.#weather.get(`${from}>${to}`);
    if (weather === undefined) return 0;
    let lateMs = weather.delayMs;
    for (let lost = 0; lost < RETRANSMITS_MAX; lost += 1) {
      if (!nextChance(this.#prng, weather.lossProbability)) break;
      lateMs += RETRANSMIT_MS * 2 ** lost;
    }
    return lateMs;
  }

  get clock(): VirtualClock {
    return this.#clock;
  }

  forget(connection: Connection): void {
    this.#connections.delete(connection);
  }

  delivered(from: string, to: string, bytes: number): void {
    this.#onDelivery(from, to, bytes);
  }
}
