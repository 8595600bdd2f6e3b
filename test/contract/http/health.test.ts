// @module-tag http
// @module-tag monitoring
// @module-tag needs/node
// @module-tag needs/servers

import { readFile } from "node:fs/promises";
import { request as request1 } from "node:http";
import { connect } from "node:http2";
import { request as requestTls } from "node:https";
import { text } from "node:stream/consumers";
import { startServer } from "@conclave/server";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { CertificateAuthority } from "../../support/certificates.ts";
import { describeEachServer } from "../../support/each-server.ts";
import { missingOf, openssl } from "../../support/tools.ts";

interface Answer {
  readonly status: number;
  readonly allow: string | undefined;
  readonly body: string;
}

/** Sends a request over HTTP/1.1. */
function ask1(url: string, path: string, method: string, ca?: Buffer): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const options = { method, agent: false, ...(ca && { ca }) };
    const request = url.startsWith("https") ? requestTls : request1;
    request(url + path, options, (response) => {
      const { statusCode: status = 0, headers } = response;
      text(response).then((body) => resolve({ status, allow: headers.allow, body }), reject);
    })
      .on("error", reject)
      .end();
  });
}

/** Sends a request over HTTP/2: negotiated by ALPN with TLS, and with prior knowledge otherwise. */
async function ask2(url: string, path: string, method: string, ca?: Buffer): Promise<Answer> {
  const session = connect(url, ca && { ca });
  try {
    const request = session.request({ ":path": path, ":method": method });
    const answered = new Promise<Omit<Answer, "body">>((resolve, reject) => {
      request.on("response", ({ ":status": status = 0, allow }) =>
        resolve({ status, allow: allow?.toString() }),
      );
      request.on("error", reject);
      session.on("error", reject);
    });
    request.end();
    return { ...(await answered), body: await text(request) };
  } finally {
    session.close();
  }
}

describeEachServer("health and metrics", (server) => {
  const ask = (path: string, method: string) =>
    ask1(`http://${server.deployment.members[0]!.endpoint}`, path, method);

  test("health and version accept only GET, and metrics any method", async () => {
    for (const path of ["/health", "/health?serializable=true", "/version"]) {
      expect(await ask(path, "GET")).toMatchObject({ status: 200 });
      for (const method of ["HEAD", "POST", "PUT"]) {
        const body = method === "HEAD" ? "" : "Method Not Allowed\n";
        expect(await ask(path, method)).toEqual({ status: 405, allow: "GET", body });
      }
    }
    expect(await ask("/metrics", "HEAD")).toMatchObject({ status: 200, body: "" });
    for (const method of ["GET", "POST"]) {
      const { status, body } = await ask("/metrics", method);
      expect(status).toBe(200);
      expect(body).toMatch(/^etcd_server_has_leader 1$/m);
    }
  });

  test("unknown paths are 404 for any method", async () => {
    for (const method of ["GET", "POST"]) {
      const answer = await ask("/health/", method);
      expect(answer).toMatchObject({ status: 404, body: "404 page not found\n" });
    }
  });
});

describe.skipIf(!openssl.present)(`health endpoints${missingOf([openssl])}`, () => {
  let authority: CertificateAuthority;
  let ca: Buffer;
  const urls: string[] = [];
  const stop: (() => Promise<void>)[] = [];
  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    const pair = await authority.issue("localhost", "127.0.0.1");
    ca = await readFile(authority.ca.certFile);
    for (const scheme of ["http", "https"]) {
      const server = await startServer({
        dataDirectory: { inMemory: true },
        listenClientUrls: [`${scheme}://127.0.0.1:0`],
        advertiseClientUrls: [`${scheme}://127.0.0.1:0`],
        listenPeerUrls: ["http://127.0.0.1:0"],
        listenMetricsUrls: [`${scheme}://127.0.0.1:0`],
        ...(scheme === "https" && pair),
      });
      stop.push(() => server.close());
      urls.push(...server.clientUrls, ...server.metricsUrls);
    }
  }, 60_000);
  afterAll(async () => {
    for (const each of stop) await each();
    await authority[Symbol.asyncDispose]();
  });

  test("HTTP/1 and HTTP/2 give the same responses, with and without TLS, on client and metrics URLs", async () => {
    const names = ["data_corruption", "serializable_read", "linearizable_read", "non_learner"];
    const lines = names.map((name) => `[+]${name} ok\n`).join("");
    const expected: Readonly<Record<string, string>> = {
      "/health": '{"health":"true","reason":""}',
      "/livez": "ok\n",
      "/readyz?verbose": `${lines}ok\n`,
      "/readyz?verbose&exclude=linearizable_read": `${lines.replace("[+]linearizable_read ok\n", "")}ok\n`,
      ...Object.fromEntries(names.map((name) => [`/readyz/${name}`, "ok\n"])),
      // A check that is requested by its path is run, as in etcd.
      "/readyz/non_learner?verbose&exclude=non_learner": "[+]non_learner ok\nok\n",
      "/livez/serializable_read?verbose": "[+]serializable_read ok\nok\n",
    };
    expect(urls).toHaveLength(4);
    for (const url of urls) {
      for (const ask of [ask1, ask2]) {
        const tls = url.startsWith("https") ? ca : undefined;
        for (const [path, body] of Object.entries(expected)) {
          expect(await ask(url, path, "GET", tls)).toEqual({ status: 200, allow: undefined, body });
        }
        const refused = await ask(url, "/readyz", "HEAD", tls);
        expect(refused).toEqual({ status: 405, allow: "GET", body: "" });
        const metrics = await ask(url, "/metrics", "GET", tls);
        expect(metrics.body).toMatch(
          /^etcd_server_healthcheck\{type="readyz",name="non_learner"\} 1$/m,
        );
      }
    }
  }, 60_000);
});
