import { createSecretKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { assert } from "@conclave/base";
import { importKey, TokenVerifier } from "../../../packages/server/src/auth/json-web-token.ts";
import {
  importKeySet,
  KeySetError,
  parseProviderDocument,
} from "../../../packages/server/src/auth/key-set.ts";
import { parseProviderSettings } from "../../../packages/server/src/config/auth-settings.ts";
import { ConfigError } from "../../../packages/server/src/config/values.ts";
import { signedToken } from "../../../packages/server/src/testing/tokens.ts";
import { PemFile } from "../../../packages/server/src/tls/pem.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs, textOf } from "../inputs.ts";

const RELEASED = "../../../packages/server/src/testing/released-credentials.json";
const { authority } = JSON.parse(readFileSync(new URL(RELEASED, import.meta.url), "utf8"));
const secret = createSecretKey(Buffer.from("secret"));
const verifier = new TokenVerifier([(await importKey(secret, "HS256"))!]);
/** The public key of RFC 8037 appendix A.2. */
const JWK = '{"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}';

/** Fuzz targets for tokens, keys and certificates. */
export const credentialTargets: readonly FuzzTarget[] = [
  {
    name: "PEM file",
    corpus: [
      ...textInputs(authority.cert + authority.key, authority.key.replaceAll("\n", "\\n")),
      Buffer.from(`\uFEFF${authority.cert}`, "utf16le"),
    ],
    run: (input) => {
      try {
        const file = new PemFile("fuzzed.pem", Buffer.from(input));
        file.revocationLists();
        return `${file.certificates().length} certificates, key: ${file.privateKey() !== null}`;
      } catch (error) {
        assert((error as Error).message.includes("fuzzed.pem"), "an error names the file");
        return "refused: malformed";
      }
    },
    refusals: [],
    share: 0.1,
  },
  {
    name: "key set of an identity provider",
    corpus: textInputs(JWK, `{"keys":[${JWK}]}`, '{"issuer":"a","jwks_uri":"b"}'),
    run: async (input) => {
      const document = parseProviderDocument(input);
      if (document.kind === "keys") await importKeySet(document.jwks);
    },
    refusals: [KeySetError],
    share: 0.3,
  },
  {
    name: "JSON Web Token",
    corpus: textInputs(signedToken({ alg: "HS256", kid: "k" }, { sub: "shop" }, secret)),
    run: async (input) => {
      const result = await verifier.verify(textOf(input));
      assert(result.kind !== "valid" || result.claims.sub === "shop", "claims cannot be changed");
      return result.kind;
    },
    refusals: [],
    share: 0.3,
  },
  {
    name: "--auth-jwks",
    corpus: textInputs("http://localhost:1/k,claim=email,audience=a", "keys.json,issuer=i"),
    run: (input) => void parseProviderSettings(textOf(input)),
    refusals: [ConfigError],
  },
];
