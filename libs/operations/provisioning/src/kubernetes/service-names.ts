import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readText, usageError } from '@concordat/tooling';
import { type Files } from '../files';

const LABEL = '[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?';
const SERVICE = new RegExp(`^(${LABEL})\\.(${LABEL})$`);

/** A later run must not replace the addresses or renew a certificate without them, so the option is stored. */
const fileIn = (out: string): string => join(out, 'operator', 'kubernetes-service');

/** The host names of a provisioned swarm's processes: their own names, or those of the Helm chart's Services. */
export class ServiceNames {
  private constructor(private readonly chart?: { readonly prefix: string; readonly namespace: string }) {}

  /** `service` is NAME.NAMESPACE, and defaults to the value of an earlier run. Throws a CliError if it is invalid. */
  static of(out: string, service?: string): ServiceNames {
    const file = fileIn(out);
    const text = service ?? (existsSync(file) ? readText(file, 'Service name').trim() : undefined);
    if (text === undefined) return new ServiceNames();
    const [, prefix, namespace] = SERVICE.exec(text) ?? [];
    if (prefix !== undefined && namespace !== undefined) return new ServiceNames({ prefix, namespace });
    throw usageError(
      `${service === undefined ? file : '--kubernetes'} must name the members' Service as NAME.NAMESPACE, such as prod-concordat.swarms.`,
    );
  }

  get isOfChart(): boolean {
    return this.chart !== undefined;
  }

  save(files: Files, out: string): void {
    if (this.chart !== undefined) files.keep(fileIn(out), `${this.chart.prefix}.${this.chart.namespace}\n`);
  }

  /** Returns the names of a member or guard. Contexts use the first. */
  ofProcess(name: string): readonly [string, ...string[]] {
    return this.chart === undefined ? [name] : this.ofService(`${this.chart.prefix}-${name}`);
  }

  /** Returns the names of a Service of the chart. Any other host has only its own name. */
  ofService(name: string): readonly [string, ...string[]] {
    if (this.chart === undefined || !name.startsWith(`${this.chart.prefix}-`) || name.includes('.')) return [name];
    const qualified = `${name}.${this.chart.namespace}`;
    // The first form resolves in every namespace, and under every cluster domain.
    return [`${qualified}.svc`, `${qualified}.svc.cluster.local`, qualified, name];
  }
}
