import { X509Certificate } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "./run-command.ts";
import { openssl } from "./tools.ts";

/** A key and its certificate, as files. */
export interface KeyPair {
  readonly keyFile: string;
  readonly certFile: string;
}

/** A temporary certificate authority, created with openssl. */
export class CertificateAuthority implements AsyncDisposable {
  readonly directory: string;
  readonly ca: KeyPair;
  #issued = 0;

  private constructor(directory: string) {
    this.directory = directory;
    this.ca = { keyFile: join(directory, "ca.key"), certFile: join(directory, "ca.crt") };
  }

  /** @param args further arguments of `openssl req`, which override the defaults */
  static async create(args: readonly string[] = []): Promise<CertificateAuthority> {
    const authority = new CertificateAuthority(await mkdtemp(join(tmpdir(), "authority-")));
    await request(authority.ca, ["-subj", "/CN=test authority", ...args]);
    return authority;
  }

  /** Creates an intermediate CA. */
  intermediate(args: readonly string[] = []): Promise<CertificateAuthority> {
    const signer = ["-CA", this.ca.certFile, "-CAkey", this.ca.keyFile];
    return CertificateAuthority.create(["-subj", "/CN=intermediate", ...signer, ...args]);
  }

  /** @param dnsName used as both the server name and the common name */
  async issue(dnsName: string, ip?: string, args: readonly string[] = []): Promise<KeyPair> {
    this.#issued += 1;
    const [keyFile, certFile] = ["key", "crt"].map((end) =>
      join(this.directory, `${this.#issued}.${end}`),
    ) as [string, string];
    const { ca } = this;
    const names = `DNS:${dnsName}${ip === undefined ? "" : `,IP:${ip}`}`;
    await request({ keyFile, certFile }, [
      ...["-subj", `/CN=${dnsName}`, "-addext", `subjectAltName=${names}`],
      ...["-addext", "basicConstraints=critical,CA:FALSE"],
      ...["-CA", ca.certFile, "-CAkey", ca.keyFile, ...args],
    ]);
    return { keyFile, certFile };
  }

  /** @returns the path of a revocation list with this certificate and `others` more serial numbers */
  async revoke({ certFile }: KeyPair, others = 0): Promise<string> {
    const { serialNumber } = new X509Certificate(await readFile(certFile));
    const [index, settings, list] = ["index.txt", "ca.cnf", "revoked.crl"].map((name) =>
      join(this.directory, name),
    ) as [string, string, string];
    // A line of openssl's database: status, expiry, revocation date, serial number, file, subject.
    const lineOf = (serial: string): string =>
      `R\t490101000000Z\t250101000000Z\t${serial}\tunknown\t/CN=revoked\n`;
    const serials = Array.from({ length: others }, (_, nth) => String(10_000_000 + nth));
    await writeFile(index, [...serials, serialNumber].map(lineOf).join(""));
    const section = `database=${index}\ndefault_md=sha256\ndefault_crl_days=7\n`;
    await writeFile(settings, `[ca]\ndefault_ca=own\n[own]\n${section}`);
    const { code, stderr } = await runCommand(openssl.path, [
      ...["ca", "-gencrl", "-config", settings, "-out", list],
      ...["-keyfile", this.ca.keyFile, "-cert", this.ca.certFile],
    ]);
    if (code !== 0) throw new Error(`openssl ca: ${stderr}`);
    return list;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.directory, { recursive: true, force: true });
  }
}

async function request({ keyFile, certFile }: KeyPair, args: readonly string[]): Promise<void> {
  const { code, stderr } = await runCommand(openssl.path, [
    ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"],
    ...["-days", "7", "-keyout", keyFile, "-out", certFile],
    ...args,
  ]);
  if (code !== 0) throw new Error(`openssl req: ${stderr}`);
}

/** Reads a key pair in the form that TLS options accept. */
export async function pemOf({ keyFile, certFile }: KeyPair) {
  const [key, cert] = await Promise.all([readFile(keyFile), readFile(certFile)]);
  return { key, cert };
}
