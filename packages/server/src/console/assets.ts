import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import type { WebRequest } from "@conclave/rpc";
import { script, style } from "../../../console/src/main.tsx?page";
import type { Headers } from "../gateway/errors.ts";

/** Allows only the console's own files, and forbids markup from strings and framing (clickjacking). */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join("; ");

/** The console's URLs contain key names, so no referrer is sent. */
export const SECURITY_HEADERS: Headers = [
  ["content-security-policy", POLICY],
  ["cross-origin-opener-policy", "same-origin"],
  ["cross-origin-resource-policy", "same-origin"],
  ["referrer-policy", "no-referrer"],
  ["x-content-type-options", "nosniff"],
];

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#3b5bdb"/><g fill="none" stroke="#fff" stroke-width="2.6"><circle cx="16" cy="16" r="8.2"/></g><circle cx="16" cy="7.8" r="3.4" fill="#fff"/><circle cx="8.9" cy="20.1" r="3.4" fill="#fff"/><circle cx="23.1" cy="20.1" r="3.4" fill="#fff"/></svg>`;

const DOCUMENT = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Conclave</title>
<link rel="icon" href="/ui/icon.svg" type="image/svg+xml">
<link rel="stylesheet" href="/ui/console.css">
<script type="module" src="/ui/console.js"></script>
</head>
<body><noscript>The console needs JavaScript.</noscript></body>
</html>
`;

interface Asset {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzipped: Buffer;
  readonly hash: string;
}

function asset(type: string, text: string): Asset {
  const plain = Buffer.from(text);
  const hash = createHash("sha256").update(plain).digest("base64url").slice(0, 22);
  return { type, plain, gzipped: gzipSync(plain, { level: 9 }), hash };
}

const PAGE = asset("text/html; charset=utf-8", DOCUMENT);
const ASSETS: ReadonlyMap<string, Asset> = new Map([
  ["/ui/console.js", asset("text/javascript; charset=utf-8", script)],
  ["/ui/console.css", asset("text/css; charset=utf-8", style)],
  ["/ui/icon.svg", asset("image/svg+xml", ICON)],
]);

/** The total size of the console's files. Bytes. */
export const compressedBytes: number = [PAGE, ...ASSETS.values()].reduce(
  (sum, { gzipped }) => sum + gzipped.length,
  0,
);

/** Responds with a static file. Any other path gets the page, which routes by its URL. */
export function answerAsset(request: WebRequest, path: string): void {
  const isFile = /\.[a-z]+$/.test(path);
  const found = ASSETS.get(path) ?? (isFile ? undefined : PAGE);
  if (found === undefined) {
    request.answer({ status: 404, headers: SECURITY_HEADERS, body: "" });
    return;
  }
  const isGzipped = /\bgzip\b/.test(request.headers.get("accept-encoding") ?? "");
  const body = isGzipped ? found.gzipped : found.plain;
  // A strong ETag identifies the bytes, so each encoding has its own (RFC 9110 8.8.1).
  const etag = `"${found.hash}${isGzipped ? "-gz" : ""}"`;
  const headers: Headers = [
    ...SECURITY_HEADERS,
    ["cache-control", "no-cache"],
    ["vary", "accept-encoding"],
    ["etag", etag],
  ];
  const known = (request.headers.get("if-none-match") ?? "").split(/\s*,\s*/);
  if (known.includes(etag)) {
    request.answer({ status: 304, headers, body: "" });
    return;
  }
  const encoding: Headers = isGzipped ? [["content-encoding", "gzip"]] : [];
  request.answer({
    status: 200,
    headers: [...headers, ["content-type", found.type], ...encoding],
    body,
  });
}
