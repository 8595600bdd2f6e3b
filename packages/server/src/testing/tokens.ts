import { constants, createHmac, type KeyObject, sign } from "node:crypto";

/** Signs a JSON Web Token with node:crypto alone, so that tests do not check `jose` against itself. */
export function signedToken(
  header: { readonly alg: string; readonly [name: string]: unknown },
  claims: object,
  key: KeyObject,
): string {
  const input = [header, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  const { alg } = header;
  const hash = alg.startsWith("Ed") ? null : `sha${alg.slice(2)}`;
  const pss = alg.startsWith("PS") && {
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
  };
  const signature =
    key.type === "secret"
      ? createHmac(hash!, key).update(input).digest()
      : sign(hash, Buffer.from(input), { key, dsaEncoding: "ieee-p1363", ...pss });
  return `${input}.${signature.toString("base64url")}`;
}
