/** Makes up examples/sacct.txt: the accounting records of a busy Slurm cluster that starts its jobs in order. */
import { prng } from "../../base/prng.ts";
import { pick } from "../../tests/kit/random.ts";

const nodeCount = 8;
const cpusPerNode = 32;
const jobCount = 300;
const meanGapSeconds = 1_500;
const firstSecond = Date.UTC(2026, 2, 2, 8) / 1000;
/** Slurm takes a while to reuse a job's CPUs, which a replay does not know. */
const cleanUpSeconds = 30;
const limitsMinutes = [30, 60, 120, 240, 480, 720, 1440];
const users = [
  { name: "genomics", weight: 7, cpus: [8, 16], nodes: [1], minutes: [30, 230] },
  { name: "teaching", weight: 4, cpus: [1, 2, 4], nodes: [1], minutes: [1, 25] },
  { name: "materials", weight: 2, cpus: [32], nodes: [1], minutes: [60, 600] },
  { name: "climate", weight: 2, cpus: [32], nodes: [2, 4, 6], minutes: [90, 380] },
] as const;

export function sacctText(seed = 1): string {
  const random = prng(seed);
  const weighted = users.flatMap((user) => Array.from({ length: user.weight }, () => user));
  const cluster = new FirstComeCluster();
  const lines = ["JobID|User|Submit|Start|End|Timelimit|State|AllocTRES"];
  let submit = firstSecond;
  for (let id = 4100; lines.length <= jobCount; id++) {
    submit += Math.round(-Math.log(1 - random.next()) * meanGapSeconds);
    const user = pick(random, weighted);
    const [shortest, longest] = user.minutes;
    const seconds = shortest * 60 + random.int((longest - shortest) * 60);
    const limit = limitText(pick(random, limitsMinutes.filter((minutes) => minutes * 60 > seconds).slice(0, 3)));
    const head = `${id}|${user.name}|${dateText(submit)}`;
    if (lines.length % 60 === 18) {
      lines.push(`${head}|None|${dateText(submit + 90)}|${limit}|CANCELLED by 1001|`);
      continue;
    }
    const cpus = pick<number>(random, user.cpus);
    const nodes = pick<number>(random, user.nodes);
    const start = cluster.start({ submit, seconds, cpus, nodes });
    const resources = `cpu=${cpus * nodes},mem=${cpus * nodes * 4}G,node=${nodes}`;
    lines.push(`${head}|${dateText(start)}|${dateText(start + seconds)}|${limit}|COMPLETED|${resources}`);
  }
  return `${lines.join("\n")}\n`;
}

class FirstComeCluster {
  /** Each node has the second from which each of its CPUs is free. */
  readonly #nodes = Array.from({ length: nodeCount }, () => Array<number>(cpusPerNode).fill(0));
  #now = 0;

  /** Puts the next job on the fullest nodes that have room, and returns the second of its start. */
  start(job: Record<"submit" | "seconds" | "cpus" | "nodes", number>): number {
    const free = (node: readonly number[]) => node.filter((second) => second <= this.#now).length;
    const fitting = () => this.#nodes.filter((node) => free(node) >= job.cpus);
    this.#now = Math.max(this.#now, job.submit);
    while (fitting().length < job.nodes) {
      this.#now = Math.min(...this.#nodes.flat().filter((second) => second > this.#now));
    }
    for (const node of fitting().sort((a, b) => free(a) - free(b)).slice(0, job.nodes)) {
      node.sort((a, b) => a - b).fill(this.#now + job.seconds + cleanUpSeconds, 0, job.cpus);
    }
    return this.#now;
  }
}

function dateText(second: number): string {
  return new Date(second * 1000).toISOString().slice(0, 19);
}

function limitText(minutes: number): string {
  return (minutes >= 1440 ? `${Math.floor(minutes / 1440)}-` : "") + dateText(minutes * 60).slice(11);
}
