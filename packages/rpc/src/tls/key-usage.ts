/**
 * The key usage extension in hexadecimal DER (RFC 5280, 4.2.1.3): its identifier, the optional
 * critical flag, and a bit string in an octet string. Node exposes only the extended key usage.
 */
const KEY_USAGE = /0603551d0f(?:0101..)?040[45]030[23]0[0-7](..)/;
const DIGITAL_SIGNATURE = 0x80;
const KEY_AGREEMENT = 0x08;

/**
 * Whether OpenSSL refuses a certificate from a client because of its key usage, which Go ignores.
 * It searches the certificate instead of parsing it, so use it only for messages.
 */
export function lacksDigitalSignature({ raw }: { readonly raw: Buffer }): boolean {
  const bits = KEY_USAGE.exec(raw.toString("hex"))?.[1];
  if (bits === undefined) return false;
  return (Number.parseInt(bits, 16) & (DIGITAL_SIGNATURE | KEY_AGREEMENT)) === 0;
}
