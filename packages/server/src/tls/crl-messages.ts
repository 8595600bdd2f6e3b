/** The input of the thread that parses certificate revocation lists. Everything is in DER. */
export interface CrlRequest {
  readonly lists: readonly Uint8Array[];
  /** The CA certificates that may have signed the lists. */
  readonly authorities: readonly Uint8Array[];
}

/** The thread responds with one of these for each list. */
export interface ParsedCrl {
  readonly issuer: string;
  /** Index of the authority that signed the list, or -1 if none did. */
  readonly signerIndex: number;
  /** When the list expires, in milliseconds since the epoch. Infinity if it does not say. */
  readonly nextUpdateMs: number;
  /** Hexadecimal. */
  readonly serialNumbers: readonly string[];
}
