/** The stored form of a barrier without parties. */
import { OWN_PREFIX } from "@conclave/wire";

/** The key that `hold` creates first, and deletes in the transaction that holds the barrier. */
export const ticketKey = (name: string): string => `${OWN_PREFIX}hold/${name}`;

/** `hold` stores a nonce, and Go's recipe nothing. Other programs store such values too. */
export const mayBeHold = (value: string): boolean => /^([0-9a-f]{16})?$/.test(value);
