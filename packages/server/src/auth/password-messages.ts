/** Asks the thread to hash a password at the given cost, or to compare it with a hash. */
export type PasswordRequest = { readonly id: number; readonly password: string } & (
  | { readonly cost: number }
  | { readonly hash: string }
);

export interface PasswordResponse {
  readonly id: number;
  readonly result: string | boolean;
}
