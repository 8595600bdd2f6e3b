import { randomBytes } from "node:crypto";
import type { ByteString, Clock } from "@conclave/base";
import type { Metadata } from "@conclave/rpc";
import { BoundedMap } from "../auth/bounded-map.ts";
import type { UsersView } from "../reporting/member-view.ts";

/** Beyond this limit, the oldest session ends. Count. */
const SESSIONS_MAX = 10_000;
/** A session ends after this long without an open page. Milliseconds. */
const IDLE_MAX_MS = 12 * 3_600_000;

interface Session {
  readonly user: ByteString;
  /** See `UserDirectory.since`. A password change ends the session. */
  readonly since: number;
  usedMs: number;
}

/** The sign-in sessions of this member's console. A cookie holds only the session's ID. */
export class Sessions {
  readonly #users: UsersView;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #byId = new BoundedMap<string, Session>(SESSIONS_MAX);
  readonly #cookie: string;
  readonly #attributes: string;

  /**
   * @param memberId part of the cookie's name, because browsers send a cookie to every port of a host, and members may share a host
   * @param isSecure whether the console is served only over TLS
   */
  constructor(users: UsersView, clock: Pick<Clock, "nowMs">, memberId: bigint, isSecure: boolean) {
    this.#users = users;
    this.#clock = clock;
    this.#cookie = `conclave-${memberId.toString(16)}`;
    this.#attributes = `Path=/ui/; HttpOnly; SameSite=Strict${isSecure ? "; Secure" : ""}`;
  }

  /** @returns the cookie to set */
  begin(user: ByteString): string {
    const id = randomBytes(32).toString("base64url");
    const since = this.#users.since(user) ?? 0;
    this.#byId.set(id, { user, since, usedMs: this.#clock.nowMs() });
    return `${this.#cookie}=${id}; ${this.#attributes}`;
  }

  /** @returns the cookie to set */
  end(headers: Metadata): string {
    const id = this.#idIn(headers);
    if (id !== null) this.#byId.delete(id);
    return `${this.#cookie}=; Max-Age=0; ${this.#attributes}`;
  }

  userOf(headers: Metadata): ByteString | null {
    const id = this.#idIn(headers);
    const session = id === null ? undefined : this.#byId.get(id);
    if (session === undefined) return null;
    const nowMs = this.#clock.nowMs();
    const isOver = nowMs - session.usedMs > IDLE_MAX_MS;
    if (isOver || this.#users.since(session.user) !== session.since) {
      this.#byId.delete(id!);
      return null;
    }
    session.usedMs = nowMs;
    return session.user;
  }

  /** HTTP/2 may send each cookie in a separate field (RFC 9113 8.2.3), and the fields are joined with commas. */
  #idIn(headers: Metadata): string | null {
    const cookies = (headers.get("cookie") ?? "").split(/[;,] */);
    const own = cookies.find((cookie) => cookie.startsWith(`${this.#cookie}=`));
    return own?.slice(this.#cookie.length + 1) ?? null;
  }
}
