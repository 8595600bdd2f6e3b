/** Container images from the files of this machine, because the tests use no registry. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { catatonit, rclone } from "../../../support/tools.ts";
import { dockerfileSettings, IMAGE_USER } from "../image.ts";

export const PAUSE_IMAGE = "docker.io/library/pause:local";

/** The programs of `node:26-slim` that the chart's scripts and the tests use. */
const PROGRAMS =
  "sh bash env flock setsid cat cp date grep ln ls mkdir rm sed seq sleep touch true";

const FILES = {
  "etc/passwd": `root:x:0:0::/root:/bin/sh\nnode:x:${IMAGE_USER}:${IMAGE_USER}::/home/node:/bin/sh\n`,
  "etc/group": `root:x:0:\nnode:x:${IMAGE_USER}:\n`,
  "etc/nsswitch.conf": "hosts: files dns\n",
};

function copy(from: string, to: string): void {
  fs.mkdirSync(dirname(to), { recursive: true });
  execFileSync("cp", ["--recursive", "--dereference", from, to]);
}

const pathOf = (program: string): string =>
  execFileSync("bash", ["-c", 'type -P "$0"', program], { encoding: "utf8" }).trim();

function writeSystem(root: string): void {
  for (const folder of ["usr/bin", "etc", "tmp", "home/node"])
    fs.mkdirSync(join(root, folder), { recursive: true });
  fs.symlinkSync("usr/bin", join(root, "bin"));
  for (const [path, text] of Object.entries(FILES)) fs.writeFileSync(join(root, path), text);
  const optional = rclone.present ? [rclone.path] : [];
  const programs = [process.execPath, ...optional, ...PROGRAMS.split(" ")].map(pathOf);
  for (const path of programs) copy(path, join(root, "usr/bin", basename(path)));
  // ldd fails for a static program.
  const needed = execFileSync("sh", ["-c", 'ldd "$@" 2>/dev/null; true', "sh", ...programs]);
  for (const library of new Set(needed.toString().match(/(?<=\s)\/\S+(?= \(0x)/g)))
    copy(library, join(root, library));
}

/** Copies the dependencies of a package as npm installs them, side by side. */
function writeDependencies(from: string, modules: string): void {
  const { dependencies = {} } = JSON.parse(fs.readFileSync(join(from, "package.json"), "utf8"));
  for (const name of Object.keys(dependencies)) {
    const places = [join(from, "node_modules", name), join(from, "..", name)];
    const source = fs.realpathSync(places.find((place) => fs.existsSync(place))!);
    if (!fs.existsSync(join(modules, name))) copy(source, join(modules, name));
    writeDependencies(source, modules);
  }
}

/** The result of the Dockerfile's installation, which deploy.slow.test.ts runs with npm. */
function writePackage(root: string, checkout: string): void {
  const { entryPoint, workingDirectory } = dockerfileSettings();
  const modules = join(root, workingDirectory, "node_modules");
  for (const path of ["package.json", "packages/server/dist", "packages/client/dist"]) {
    if (fs.existsSync(join(checkout, path)))
      copy(join(checkout, path), join(modules, "conclave", path));
  }
  writeDependencies(checkout, modules);
  fs.mkdirSync(join(root, dirname(entryPoint[0])));
  fs.symlinkSync("../conclave/packages/server/dist/cli.js", join(root, entryPoint[0]));
}

/**
 * Writes an archive in the format of `docker save`.
 * @param tags the tags of the repository `conclave`, by the built checkout that they contain
 * @returns its path
 */
export function writeImages(
  directory: string,
  tags: Readonly<Record<string, readonly string[]>>,
): string {
  const content = join(directory, "content");
  fs.mkdirSync(content, { recursive: true });
  const addLayer = (write: (root: string) => void): { file: string; digest: string } => {
    const root = fs.mkdtempSync(join(directory, "layer-"));
    write(root);
    const file = `${basename(root)}.tar`;
    execFileSync("tar", ["--mode=a+rX", "-cf", join(content, file), "-C", root, "."]);
    fs.rmSync(root, { recursive: true });
    const hash = createHash("sha256").update(fs.readFileSync(join(content, file)));
    return { file, digest: `sha256:${hash.digest("hex")}` };
  };
  const manifest: object[] = [];
  const addImage = (RepoTags: string[], layers: ReturnType<typeof addLayer>[], config: object) => {
    const Config = `image-${manifest.length}.json`;
    const rootfs = { type: "layers", diff_ids: layers.map(({ digest }) => digest) };
    const architecture = process.arch === "x64" ? "amd64" : process.arch;
    const description = { os: "linux", architecture, config, rootfs };
    fs.writeFileSync(join(content, Config), JSON.stringify(description));
    manifest.push({ Config, RepoTags, Layers: layers.map(({ file }) => file) });
  };

  const pause = addLayer((root) => copy(pathOf(catatonit.path), join(root, "pause")));
  addImage([PAUSE_IMAGE], [pause], { Entrypoint: ["/pause", "-P"] });
  const system = addLayer(writeSystem);
  const { entryPoint, workingDirectory, variables } = dockerfileSettings();
  for (const [checkout, names] of Object.entries(tags)) {
    const layers = [system, addLayer((root) => writePackage(root, checkout))];
    addImage(
      names.map((tag) => `conclave:${tag}`),
      layers,
      {
        User: `${IMAGE_USER}`,
        WorkingDir: workingDirectory,
        Env: ["PATH=/usr/local/bin:/usr/bin:/bin", ...variables],
        Entrypoint: entryPoint,
      },
    );
  }
  fs.writeFileSync(join(content, "manifest.json"), JSON.stringify(manifest));
  const archive = join(directory, "images.tar");
  execFileSync("tar", ["-cf", archive, "-C", content, ...fs.readdirSync(content)]);
  return archive;
}
