// @module-tag backup
// @module-tag needs/processes

import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { Remote } from "../../../packages/server/src/backup/rclone.ts";
import { temporaryDirectory } from "../../../packages/server/src/storage/testing/directory-run.ts";
import { missingOf, rclone } from "../../support/tools.ts";

const NAME = "backup.db";
/** Has the form of an MD5 sum, as with SSE-KMS. */
const ETAG = "0123456789abcdef".repeat(2);
const missing = missingOf([rclone]);

/**
 * Imitates a bucket with SSE-KMS for one object of one part. It requires Content-MD5, which S3 only
 * verifies if it is present. @returns rclone's variables
 */
async function startBucket(): Promise<NodeJS.ProcessEnv> {
  let [content, etag]: [Buffer | null, string] = [null, ETAG];
  const server = createServer(async (request, response) => {
    const { method, url = "", headers } = request;
    const body = await buffer(request);
    if (method === "PUT") {
      const isIntact = headers["content-md5"] === createHash("md5").update(body).digest("base64");
      if (isIntact) content = body;
      response.writeHead(isIntact ? 200 : 400, { etag: `"${ETAG}"` }).end();
    } else if (method === "POST") {
      etag = `${ETAG}-1`;
      response.end(`<Result><UploadId>1</UploadId><ETag>"${etag}"</ETag></Result>`);
    } else if (content === null) {
      response.writeHead(404).end();
    } else if (url.includes(NAME)) {
      response.writeHead(200, { etag: `"${etag}"`, "content-length": content.length }).end(content);
    } else {
      const object = `<Key>${NAME}</Key><Size>${content.length}</Size><ETag>"${etag}"</ETag>`;
      response.end(`<ListBucketResult><Contents>${object}</Contents></ListBucketResult>`);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return {
    PATH: `${dirname(rclone.path)}:${process.env.PATH}`,
    RCLONE_CONFIG: "/dev/null",
    RCLONE_RETRIES: "1",
    RCLONE_S3_PROVIDER: "Minio",
    RCLONE_S3_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    RCLONE_S3_ACCESS_KEY_ID: "test-access-key",
    RCLONE_S3_SECRET_ACCESS_KEY: "test-secret-key",
    AWS_EC2_METADATA_DISABLED: "true",
  };
}

test.skipIf(missing !== "").for([
  { upload: "single", cutoff: "200M", comparing: { RCLONE_IGNORE_CHECKSUM: "false" } },
  { upload: "multipart", cutoff: "0", comparing: { RCLONE_S3_USE_MULTIPART_ETAG: "true" } },
])(
  `a $upload upload to a bucket with SSE-KMS is fetched intact, unless ETags are compared${missing}`,
  { timeout: 120_000 },
  async ({ cutoff, comparing }, { signal }) => {
    const remoteWith = async (settings: NodeJS.ProcessEnv): Promise<Remote> =>
      new Remote(":s3:backups", {
        ...(await startBucket()),
        RCLONE_S3_UPLOAD_CUTOFF: cutoff,
        ...settings,
      });
    const [path, fetched] = [join(await temporaryDirectory(), NAME), await temporaryDirectory()];
    await writeFile(path, randomBytes(1_000));
    await expect((await remoteWith(comparing)).upload(path, NAME, signal)).rejects.toThrow(
      "corrupted",
    );
    const remote = await remoteWith({});
    await remote.upload(path, NAME, signal);
    await remote.download([NAME], fetched);
    expect(await readFile(join(fetched, NAME))).toEqual(await readFile(path));
  },
);

test.skipIf(missing !== "")(
  `an upload to other storage fails if its checksum differs${missing}`,
  { timeout: 120_000 },
  async ({ signal }) => {
    let size: number | null = null;
    const webdav = createServer(async (request, response) => {
      const { method, url = "" } = request;
      const { length } = await buffer(request);
      if (method === "PUT") size = length;
      if (method !== "PROPFIND") return void response.writeHead(201).end();
      if (size === null) return void response.writeHead(404).end();
      const checksums = `<checksums><checksum>MD5:${ETAG}</checksum></checksums>`;
      const properties = `<prop><getcontentlength>${size}</getcontentlength>${checksums}</prop>`;
      const file = `<href>${url}</href><propstat>${properties}<status>HTTP/1.1 200 OK</status></propstat>`;
      response
        .writeHead(207)
        .end(`<multistatus xmlns="DAV:"><response>${file}</response></multistatus>`);
    });
    await once(webdav.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void webdav.close());
    const remote = new Remote(":webdav:", {
      PATH: `${dirname(rclone.path)}:${process.env.PATH}`,
      RCLONE_CONFIG: "/dev/null",
      RCLONE_RETRIES: "1",
      RCLONE_WEBDAV_VENDOR: "owncloud",
      RCLONE_WEBDAV_URL: `http://127.0.0.1:${(webdav.address() as AddressInfo).port}`,
    });
    const path = join(await temporaryDirectory(), NAME);
    await writeFile(path, randomBytes(1_000));
    await expect(remote.upload(path, NAME, signal)).rejects.toThrow(/corrupted.*hash/);
  },
);
