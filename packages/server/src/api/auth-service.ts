import { type ByteString, bytesOf, Status, utf8ByteString } from "@conclave/base";
import type { UnaryCall, UnaryHandler } from "@conclave/rpc";
import {
  AuthChange,
  CommandKind,
  encodeAuthChange,
  errorOfRefusal,
  RESOURCES,
  ROOT_PERMISSION,
  USER_NAME_BYTES_MAX,
  type UserDirectory,
} from "@conclave/state-machine";
import {
  Auth,
  Limits,
  type MethodDescriptor,
  type Permission,
  type ResponseHeader,
  TOKEN_TTL_TRAILER,
} from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { Passwords } from "../auth/passwords.ts";
import type { SignIn } from "../auth/sign-in.ts";
import { EtcdFailure } from "../errors/etcd-failure.ts";
import type { Member } from "../member/member.ts";
import { CommandCall, decoding, failWith, ReadCall } from "./answers.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { answerList } from "./pending-list.ts";

export interface AuthServiceOptions {
  readonly member: Member;
  readonly passwords: Passwords;
  readonly signIn: SignIn;
}

interface Headed {
  readonly header?: ResponseHeader;
}

interface ListQuery<Item, ResponseInit> {
  /** The expected length of the list. */
  readonly count: number;
  /** @throws EtcdFailure */
  readonly read: () => readonly Item[];
  readonly responseOf: (items: readonly Item[]) => ResponseInit;
}

/** The Auth service: users, roles and tokens. The state machine applies the changes; passwords are hashed before they are proposed. */
export function registerAuthService(methods: MethodRegistry, options: AuthServiceOptions): void {
  const service = new AuthService(methods, options);
  service.serveChanges();
  service.serveQueries();
  service.serveLimits();
  service.serveSignIn();
}

class AuthService {
  readonly #methods: MethodRegistry;
  readonly #o: AuthServiceOptions;
  readonly #users: UserDirectory;

  constructor(methods: MethodRegistry, options: AuthServiceOptions) {
    this.#methods = methods;
    this.#o = options;
    this.#users = options.member.state.machine.users;
  }

  serveChanges(): void {
    this.#change(Auth.AuthEnable, AuthChange.ENABLE);
    this.#change(Auth.AuthDisable, AuthChange.DISABLE);
    this.#change(Auth.UserDelete, AuthChange.USER_DELETE);
    this.#change(Auth.UserGrantRole, AuthChange.USER_GRANT_ROLE);
    this.#change(Auth.UserRevokeRole, AuthChange.USER_REVOKE_ROLE);
    this.#change(Auth.RoleAdd, AuthChange.ROLE_ADD);
    this.#change(Auth.RoleDelete, AuthChange.ROLE_DELETE);
    this.#change(Auth.RoleGrantPermission, AuthChange.ROLE_GRANT_PERMISSION);
    this.#change(Auth.RoleRevokePermission, AuthChange.ROLE_REVOKE_PERMISSION);
    this.#change(Auth.UserAdd, AuthChange.USER_ADD, async ({ options, ...request }) => {
      if (Buffer.byteLength(request.name) > USER_NAME_BYTES_MAX) {
        throw new EtcdFailure(EtcdErrors.requestTooLarge);
      }
      if (options?.noPassword) return { ...request, options, password: "" };
      return { ...(await this.#withHash(request)), options };
    });
    this.#change(Auth.UserChangePassword, AuthChange.USER_CHANGE_PASSWORD, async (request) =>
      // An empty password disables password authentication for the user.
      request.password === "" ? request : this.#withHash(request),
    );
  }

  /** The password itself never leaves this member and is never written to disk. */
  async #withHash<Request extends { readonly password: string }>(request: Request) {
    const hash = await this.#o.passwords.hash(request.password);
    return { ...request, password: "", hashedPassword: Buffer.from(hash).toString("base64") };
  }

  /** Serves a method that changes the state. @param prepare transforms the request before it is replicated */
  #change<Request, RequestInit>(
    method: MethodDescriptor<Request, unknown, RequestInit, Headed>,
    change: AuthChange,
    prepare?: (request: Request) => Promise<RequestInit>,
  ): void {
    const propose = (call: UnaryCall, request: Uint8Array): void =>
      this.#propose(call, method, CommandKind.AUTH, encodeAuthChange(change, request));
    this.#serve(method, (call, request, body) => {
      if (prepare === undefined) propose(call, body);
      else {
        prepare(request).then(
          (prepared) => propose(call, method.request.encode(prepared)),
          (error: unknown) => failOn(call, error),
        );
      }
    });
  }

  #propose(
    call: UnaryCall,
    method: MethodDescriptor<unknown, unknown, never, Headed>,
    kind: CommandKind,
    body: Uint8Array,
  ): void {
    const { member } = this.#o;
    const waiter = new CommandCall(call, "auth", ({ revision }) =>
      method.response.encode({ header: member.state.header(revision) }),
    );
    member.consensus.propose(kind, body, waiter);
  }

  serveLimits(): void {
    this.#serve(Limits.SetLimits, (call, { user, limits }, body) => {
      const isRoot = this.#users.rightsOf(utf8ByteString(user))?.isRoot === true;
      if (isRoot && RESOURCES.some((resource) => (limits?.[resource] ?? 0) > 0)) {
        const problem = `user ${JSON.stringify(user)} has the role root, to which no limit applies`;
        call.fail(Status.FAILED_PRECONDITION, problem);
      } else this.#propose(call, Limits.SetLimits, CommandKind.USER_LIMITS, body);
    });
    this.#query(Limits.GetLimits, ({ user }, caller) => {
      const name = utf8ByteString(user);
      if (caller !== name) this.#requireRoot(caller);
      if (this.#users.user(name) === null) throw new EtcdFailure(EtcdErrors.userNotFound);
      const account = this.#o.member.limits.accounts.get(name);
      if (account === undefined) return {};
      const { limits, historyBytes } = account;
      return { limits, usage: account.usage(), historyBytes };
    });
  }

  serveQueries(): void {
    const users = this.#users;
    this.#query(Auth.AuthStatus, () => ({
      enabled: users.isEnabled,
      authRevision: users.revision,
    }));
    this.#list(Auth.UserList, () => ({
      count: users.userCount,
      read: () => users.userNames(),
      responseOf: (names) => ({ users: names.map(textOf) }),
    }));
    this.#list(Auth.RoleList, () => ({
      count: users.roleCount,
      read: () => users.roleNames(),
      responseOf: (names) => ({ roles: names.map(textOf) }),
    }));
    this.#list(Auth.UserGet, ({ name }, caller) => {
      const key = utf8ByteString(name);
      const read = (): string[] => {
        if (caller !== key) this.#requireRoot(caller);
        const user = users.user(key);
        if (user === null) throw new EtcdFailure(EtcdErrors.userNotFound);
        return [...user.roles];
      };
      return {
        count: users.user(key)?.roles.length ?? 0,
        read,
        responseOf: (roles: readonly string[]) => ({ roles }),
      };
    });
    this.#list(Auth.RoleGet, ({ role: name }, caller) => {
      const key = utf8ByteString(name);
      const read = (): Permission[] => {
        if (!users.user(caller)?.roles.includes(name)) this.#requireRoot(caller);
        const role = users.role(key);
        if (role === null) throw new EtcdFailure(EtcdErrors.roleNotFound);
        return name === "root" ? [ROOT_PERMISSION] : role.list();
      };
      return {
        count: users.role(key)?.count ?? 0,
        read,
        responseOf: (perm: readonly Permission[]) => ({ perm }),
      };
    });
  }

  /** Serves a query whose response is a list, with a linearizable read. */
  #list<Request, ResponseInit, Item>(
    method: MethodDescriptor<Request, unknown, unknown, ResponseInit>,
    queryOf: (request: Request, caller: ByteString) => ListQuery<Item, NoInfer<ResponseInit>>,
  ): void {
    const { state, consensus } = this.#o.member;
    const onReadable = (call: UnaryCall, request: Request): void => {
      const { count, read, responseOf } = queryOf(request, call.user);
      answerList<Item>(call, state, count, () => {
        try {
          return { items: read(), encode: (items) => method.response.encode(responseOf(items)) };
        } catch (error) {
          failOn(call, error);
          return null;
        }
      });
    };
    this.#serve(method, (call, request) =>
      consensus.readLinearizable(new ReadCall(call, request, onReadable)),
    );
  }

  /** @throws EtcdFailure */
  #requireRoot(caller: ByteString): void {
    const refusal = this.#users.refusalButRoot(caller);
    if (refusal !== null) throw new EtcdFailure(errorOfRefusal(refusal));
  }

  /** Serves a query with a linearizable read. */
  #query<Request, ResponseInit extends Headed>(
    method: MethodDescriptor<Request, unknown, unknown, ResponseInit>,
    answer: (request: Request, caller: ByteString) => Omit<ResponseInit, "header">,
  ): void {
    const { state, consensus } = this.#o.member;
    this.#serve(method, (call, request) => {
      const onReadable = (): void => {
        try {
          const header = state.header(state.machine.revision);
          const response = { ...answer(request, call.user), header } as ResponseInit;
          call.reply(method.response.encode(response));
        } catch (error) {
          failOn(call, error);
        }
      };
      consensus.readLinearizable(new ReadCall(call, request, onReadable));
    });
  }

  serveSignIn(): void {
    const { member, signIn } = this.#o;
    this.#serve(Auth.Authenticate, (call, { name, password }) => {
      signIn.tokenFor(name, password).then(
        (token) => {
          const header = member.state.header(member.state.machine.revision);
          const { tokenTtlMs } = signIn;
          if (tokenTtlMs !== null) call.addTrailingMetadata(TOKEN_TTL_TRAILER, String(tokenTtlMs));
          call.reply(Auth.Authenticate.response.encode({ header, token }));
        },
        (error: unknown) => failOn(call, error),
      );
    });
  }

  #serve<Request>(
    { path, request }: MethodDescriptor<Request, unknown, never, never>,
    serve: (call: UnaryCall, request: Request, body: Uint8Array) => void,
  ): void {
    const handler: UnaryHandler = decoding(request, serve);
    this.#methods.unary(path, handler);
  }
}

function failOn(call: UnaryCall, error: unknown): void {
  if (!(error instanceof EtcdFailure)) throw error;
  failWith(call, error.error);
}

function textOf(name: ByteString): string {
  return bytesOf(name).toString();
}
