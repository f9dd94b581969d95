import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureCurrentNatsServer } from '../../scripts/current-broker.mjs';
import { ensurePrometheus } from '../../scripts/ensure.mjs';
import { ensurePackages, run, WORK } from './commands.mjs';

const DEBIAN = 'concordat-test/debian';
/** The image that keeps each pod's network namespace alive. */
export const PAUSE = 'concordat-test/pause:latest';
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';
const NODE_PACKAGE = `node-linux-${process.arch}@26`;
const NPM_PACKAGE = 'npm@11';

/** The paths that Debian's official slim images omit. */
const LEFT_OUT = [
  '/usr/share/doc/*',
  '/usr/share/man/*',
  '/usr/share/info/*',
  '/usr/share/locale/*',
  '/usr/share/i18n/*',
];

/** @param {NodeJS.ProcessEnv} env @param {string} name */
export const hasImage = async (env, name) => (await run('docker', ['images', '--quiet', name], { env })) !== '';

async function debian(env) {
  if (await hasImage(env, DEBIAN)) return;
  const archive = join(WORK, 'debian.tar');
  if (!existsSync(archive)) {
    await ensurePackages('mmdebstrap');
    const slim = LEFT_OUT.map((path) => `--dpkgopt=path-exclude=${path}`);
    const packages = '--include=ca-certificates,libatomic1,libstdc++6,busybox';
    await run('mmdebstrap', ['--variant=minbase', packages, ...slim, 'bookworm', archive]);
  }
  await run('docker', ['import', archive, DEBIAN], { env });
}

/**
 * Builds an image on top of Debian from additional Dockerfile lines, unless it exists. `fill` populates the build
 * context. Resolves with the image's name.
 */
async function image(env, name, lines, fill = () => undefined) {
  const tag = `concordat-test/${name}:latest`;
  if (await hasImage(env, tag)) return tag;
  const context = join(WORK, 'contexts', name);
  rmSync(context, { recursive: true, force: true });
  mkdirSync(context, { recursive: true });
  await fill(context);
  writeFileSync(join(context, 'Dockerfile'), `FROM ${DEBIAN}\n${lines.join('\n')}\n`);
  await run('docker', ['build', '--network=none', '--tag', tag, context], { env });
  return tag;
}

/** Downloads an npm package and unpacks it into `folder`. */
async function unpack(name, folder) {
  const work = `${folder}.archive`;
  mkdirSync(work);
  mkdirSync(folder);
  await run('npm', ['pack', '--silent', '--pack-destination', work, name]);
  for (const archive of readdirSync(work))
    await run('tar', ['-xzf', join(work, archive), '-C', folder, '--strip-components=1']);
  rmSync(work, { recursive: true });
}

const nodeImage = (env) =>
  image(
    env,
    'node',
    [
      'COPY node/bin/node /usr/local/bin/node',
      'COPY npm /usr/local/lib/node_modules/npm',
      // Copy this machine's CA certificates, because the npm registry may be behind a proxy with a private CA.
      `COPY ca-certificates.crt ${CERTIFICATES}`,
      'RUN ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm && chmod +x /usr/local/lib/node_modules/npm/bin/npm-cli.js',
      `ENV npm_config_cafile=${CERTIFICATES}`,
    ],
    async (context) => {
      await unpack(NODE_PACKAGE, join(context, 'node'));
      await unpack(NPM_PACKAGE, join(context, 'npm'));
      cpSync(CERTIFICATES, join(context, 'ca-certificates.crt'));
    },
  );

/** Builds an image that contains one program from this machine, which must also run Debian. */
const programImage = (env, name, program, path, lines = []) =>
  image(
    env,
    name,
    [`COPY program /usr/local/bin/${program}`, 'RUN ln -s /bin/busybox /usr/local/bin/wget', ...lines],
    (context) => cpSync(path, join(context, 'program'), { dereference: true }),
  );

/**
 * Builds the compose file's base images from Debian and npm packages, for a machine without access to an image
 * registry. Resolves with the environment variables that select them. Grafana is omitted, because neither source has
 * it.
 *
 * @param {NodeJS.ProcessEnv} env the environment for the Docker engine
 */
export async function makeBaseImages(env) {
  const nats = ensureCurrentNatsServer();
  await debian(env);
  await image(env, 'pause', ['ENTRYPOINT ["/bin/busybox", "sleep", "infinity"]']);
  return {
    NODE_IMAGE: await nodeImage(env),
    NATS_IMAGE: await programImage(env, `nats-${nats.version.toLowerCase()}`, 'nats-server', nats.path, [
      'ENTRYPOINT ["nats-server"]',
    ]),
    PROMETHEUS_IMAGE: await programImage(env, 'prometheus', 'prometheus', ensurePrometheus().prometheus, [
      'RUN install -d -o nobody /prometheus',
      'USER nobody',
    ]),
  };
}
