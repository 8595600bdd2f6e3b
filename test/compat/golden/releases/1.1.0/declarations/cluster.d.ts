import type * as client from "@conclave/client";
import type * as fencing from "@conclave/client/fencing";
import type * as grpc_js from "@conclave/client/grpc-js";
import type * as shutdown from "@conclave/client/shutdown";
import type * as web_locks from "@conclave/client/web-locks";
import type * as node_cron from "@conclave/client/node-cron";
import type * as rate_limit from "@conclave/client/rate-limit";
import type * as redlock from "@conclave/client/redlock";
import type * as opentelemetry from "@conclave/client/opentelemetry";
import type * as prometheus from "@conclave/client/prometheus";
import type * as nestjs from "@conclave/client/nestjs";
import type * as server from "@conclave/server";
import type * as testing from "@conclave/testing";
import type * as cluster from "@conclave/testing/cluster";

export declare class Cluster implements Surroundings {
    readonly clock: any;
    readonly trace: cluster.Trace;
    readonly network: cluster.Network;
    readonly failpoints: cluster.Failpoints;
    readonly tampering: cluster.MessageTampering;
    readonly options: cluster.ClusterOptions;
    clusterId: bigint;
    clusterIdOffset: bigint;
    snapshotsInstalled: number;
    readonly checkAfterStep: (changed: import("@conclave/client/simulation").Checkable) => void;
    get members(): readonly cluster.SimulatedMember[];
    join: (id: bigint) => cluster.SimulatedMember;
    get running(): readonly cluster.SimulatedMember[];
    onBooted: (member: cluster.SimulatedMember, node: import("@conclave/server/simulation").Member) => void;
    note: (text: string) => void;
    fail: (error: unknown) => void;
    onClockJump: (byMs: number) => void;
    fastestClockMs: (fromMs: number, toMs: number) => number;
    run: (untilMs: number, observer: cluster.Observer, isDone?: () => boolean) => Promise<boolean>;
}
export interface ClusterOptions extends MemberSettings {
    readonly seed: number;
    readonly size: number;
    readonly network: cluster.NetworkSpeed;
    readonly traceLinesMax?: number;
    readonly settle?: () => Promise<void>;
    readonly onBooted?: (member: cluster.SimulatedMember, node: import("@conclave/server/simulation").Member) => void;
}
export type DiskCopy = Medium;
export interface DiskSpeed {
    readonly syncMsMax: number;
    readonly flushMsMax: number;
    readonly segmentBytes?: number;
    readonly overlayBytesMax?: number;
}
export declare class DiskTroubles {
    slowMs: number;
    isHanging: boolean;
    isFull: boolean;
    syncsToFail: number;
    writesToFail: number;
    end: () => void;
    fail: (code: string, subject: string) => Error;
    forget: () => void;
    isCauseOf: (error: unknown) => boolean;
    over: (image: import("@conclave/server/simulation").DiskImage) => import("@conclave/server/simulation").MemoryDisk;
}
export declare const FAILPOINTS: readonly any[];
export type FailpointAction = (typeof FAILPOINT_ACTIONS)[number];
export declare class Failpoints {
    readonly taken: Map<string, number>;
    get isIdle(): boolean;
    arm: (point: string, action: cluster.FailpointAction, skip: number) => void;
    disarm: () => void;
    take: (point: string) => cluster.FailpointAction | null;
}
export type Forgotten = "starts" | "entries";
export declare class IncarnationClock implements Clock {
    get isAlive(): boolean;
    kill: () => void;
    nowMs: () => number;
    setTimer: (delayMs: number, callback: () => void) => any;
    after: (delayMs: number) => Promise<void>;
    jump: (byMs: number) => void;
}
export interface LinkWeather {
    readonly delayMs: number;
    readonly lossProbability: number;
}
export declare class MemberDisk {
    readonly troubles: cluster.DiskTroubles;
    readonly crashes: Map<import("@conclave/server/simulation").CrashMode, number>;
    mount: (clock: cluster.IncarnationClock, options: import("@conclave/server/simulation").StorageOptions) => Promise<import("@conclave/server/simulation").MemberStorage>;
    get hasDroppedDamage(): boolean;
    get isStateDamaged(): boolean;
    crash: () => void;
    detach: () => void;
    rot: (kind: cluster.RotKind, prng: any) => boolean;
    rotState: (prng: any) => boolean;
    copy: (prng: any) => cluster.DiskCopy;
    durableCopy: (prng: any) => cluster.DiskCopy;
    putBack: (copy: cluster.DiskCopy) => void;
    wipe: () => void;
    damageState: (damage: (records: Map<string, Uint8Array>) => void) => void;
}
export declare class MessageTampering {
    readonly done: Record<cluster.TamperKind, number>;
    set: (from: string, to: string, tampering: client.Loose<cluster.Tampering> | null) => void;
    end: () => void;
    onMessage: (from: string, to: string, message: Uint8Array, clock: any, deliver: (message: Uint8Array) => void) => void;
    corrupted: (message: Uint8Array) => Uint8Array;
    drawsCorruption: (from: string, to: string) => boolean;
}
export declare class Network implements Wires {
    listen: (host: string, server: any) => void;
    kill: (process: string) => void;
    closePort: (host: string) => void;
    cut: (from: string, to: string) => void;
    isCut: (from: string, to: string) => boolean;
    uncut: (from: string, to: string) => void;
    setWeather: (from: string, to: string, weather: cluster.LinkWeather | null) => void;
    clearWeather: () => void;
    heal: () => void;
    reset: (probability: number) => number;
    resetLate: (from: string, to: string, lateMs: number) => number;
    silence: (machine: string, to?: string) => number;
    resetOf: (process: string) => void;
    slowDown: (machine: string, byMs: number) => void;
    stop: (machine: string) => void;
    goOn: (machine: string) => void;
    isStopped: (machine: string) => boolean;
    whenRunning: (machine: string, callback: () => void) => void;
    dialer: (process: string, machine: string, to: string, host: string, announcesClose?: boolean) => any;
    drawDelayMs: () => number;
    drawTransitMs: (from: string, to: string) => number;
    get clock(): any;
    forget: (connection: any) => void;
    delivered: (from: string, to: string, bytes: number) => void;
}
export interface NetworkSpeed {
    readonly delayMsMax: number;
}
export interface Observer {
    onEvent: (cluster: cluster.Cluster) => void;
}
export type RotKind = "bit" | "lost-sector" | "misplaced-sector";
export declare class SimulatedMember {
    readonly id: any;
    readonly name: string;
    readonly disk: cluster.MemberDisk;
    clockRate: number;
    hasStartupGate: boolean;
    onDown: () => void;
    identityId: bigint | null;
    isBroken: boolean;
    isRemoved: boolean;
    incarnation: number;
    recovered: import("@conclave/server/simulation").RecoveredMember | null;
    refusal: Error | null;
    snapshotsInstalled: number;
    repairs: number;
    get isFounder(): boolean;
    get forgot(): cluster.Forgotten | null;
    get node(): import("@conclave/server/simulation").Member | null;
    get isUp(): boolean;
    get isReady(): boolean;
    get isPaused(): boolean;
    start: () => void;
    stop: () => void;
    crash: () => void;
    kill: () => void;
    pause: (ms: number) => void;
    jumpClock: (byMs: number) => void;
    rot: (kind: Parameters<cluster.MemberDisk["rot"]>[0]) => boolean;
    rotState: () => boolean;
    copyDisk: () => cluster.DiskCopy;
    copyDurably: () => cluster.DiskCopy;
    forget: (forgot: cluster.Forgotten, copy: cluster.DiskCopy | null) => void;
    isKnownTo: (peer: cluster.SimulatedMember) => boolean;
}
export interface SimulatedUser {
    readonly name: string;
    readonly prefix: string | null;
    readonly password: string;
}
export type TamperKind = keyof cluster.Tampering;
export interface Tampering {
    readonly drop?: number;
    readonly duplicate?: number;
    readonly delay?: number;
    readonly replay?: number;
    readonly corrupt?: number;
}
export declare class Trace {
    count: number;
    get hash(): number;
    get lastLines(): readonly string[];
    add: (atMs: number, text: string) => void;
    addQuietly: (atMs: number, a: number, b: number, c: number) => void;
}
export declare function forkPrng(prng: any): any;
export declare function microtasksDone(): Promise<void>;
interface Surroundings {
    readonly options: client.Loose<any>;
    readonly clock: any;
    readonly network: cluster.Network;
    readonly failpoints: cluster.Failpoints;
    readonly tampering: cluster.MessageTampering;
    readonly clusterId: bigint;
    readonly clusterIdOffset: bigint;
    snapshotsInstalled: number;
    note: (text: string) => void;
    fail: (error: unknown) => void;
    onBooted: (member: cluster.SimulatedMember, node: import("@conclave/server/simulation").Member) => void;
    onClockJump: (byMs: number) => void;
}
interface MemberSettings {
    readonly disk: cluster.DiskSpeed;
    readonly heartbeatIntervalMs: number;
    readonly electionTimeoutMs: number;
    readonly preVote: boolean;
    readonly raft?: Partial<any>;
    readonly watchProgressIntervalMs?: number;
    readonly streamHighWaterBytes?: number;
    readonly snapshotCount: number;
    readonly keptEntriesMax: number;
    readonly repairs?: boolean;
    readonly strictReconfigCheck?: boolean;
    readonly users?: readonly cluster.SimulatedUser[];
    readonly tokenTtlSeconds?: number;
}
interface Medium {
    readonly log: import("@conclave/server/simulation").DiskImage;
    readonly state: any;
    readonly stateIndex: any;
    readonly installed: any | null;
    readonly copiedAt: any | null;
    readonly stateDamage: string | null;
}
declare const FAILPOINT_ACTIONS: readonly [
    "crash",
    "delay",
    "error"
];
interface Clock {
    nowMs: () => number;
    setTimer: (delayMs: number, callback: () => void, isSkippable?: boolean) => any;
}
interface Wires {
    readonly clock: any;
    isCut: (from: string, to: string) => boolean;
    isStopped: (machine: string) => boolean;
    whenRunning: (machine: string, callback: () => void) => void;
    drawTransitMs: (from: string, to: string) => number;
    delivered: (from: string, to: string, bytes: number) => void;
    forget: (connection: any) => void;
}
export {};
