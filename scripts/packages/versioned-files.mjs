import { DOCS_URL, readText, REGISTRY, VERSION } from './manifest.mjs';

const IN_FILE_NAMES = /(?<=\bconcordat(?:[-_][a-z]+)?-)\d+\.\d+\.\d+/g;
/** A registry's page cannot follow relative links, so a package's README links to the published docs. */
const PACKAGE_README = { version: IN_FILE_NAMES, docsUrl: /(?<=\[docs(\/[\w/-]+\.md)\]\()\S+?(?=\1\))/g };

/** Patterns that locate the version, the registry and the docs URL in files that cannot read package.json. */
const PLACES = {
  Dockerfile: { version: /(?<=^ARG VERSION=).+/gm },
  'docker-compose.yml': {
    version: /(?<=CONCORDAT_REGISTRY:-[^}]+\}\/[a-z-]+:)[^}]+/g,
    registry: /(?<=CONCORDAT_REGISTRY:-)[^}]+/g,
  },
  'k8s/concordat/Chart.yaml': { version: /(?<=^version: |^appVersion: ')[^'\r\n]+/gm },
  'k8s/concordat/values.yaml': { registry: /(?<=^ {2}registry: ).+/gm },
  'clients/python/pyproject.toml': { version: /(?<=^version = ")[^"]+/gm },
  'clients/python/README.md': PACKAGE_README,
  'libs/sdk/client/README.md': PACKAGE_README,
  'README.md': { version: IN_FILE_NAMES },
  'docs/agents.md': { version: IN_FILE_NAMES },
  'docs/nestjs.md': { version: IN_FILE_NAMES },
  'docs/installing.md': { version: IN_FILE_NAMES },
};

/**
 * Returns the text of a file with this release's version and the given registry filled in. Throws if a pattern no
 * longer matches.
 */
export function versioned(path, registry = REGISTRY) {
  const values = { version: VERSION, registry, docsUrl: DOCS_URL };
  return Object.entries(PLACES[path]).reduce((text, [name, place]) => {
    if (text.search(place) < 0) throw new Error(`the ${name} was not found in ${path}`);
    return text.replace(place, () => values[name]);
  }, readText(path));
}

/** Returns the path and expected text of each file that contains the version or registry. */
export const versionedFiles = () => Object.keys(PLACES).map((path) => [path, versioned(path)]);
