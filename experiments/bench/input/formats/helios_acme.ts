/** The job logs of SenseTime's Helios and of the Shanghai AI Laboratory's Acme, which share most columns. */
import { titled, type TraceFormat } from "./format.ts";

const columns = {
  name: titled("job_id"),
  user: titled("user"),
  arrival: titled("submit_time"),
  start: titled("start_time"),
  end: titled("end_time"),
  nodes: titled("node_num"),
  cpu: titled("cpu_num"),
  gpu: titled("gpu_num"),
};

const leftOut = [
  { reason: "jobs that never ran", when: { start_time: /^(|None|Unknown)$/ } },
  { reason: "jobs that had not ended", when: { state: /^(RUNNING|SUSPENDED)$/ } },
  { reason: "jobs that had not ended", when: { end_time: /^(|None|Unknown)$/ } },
];

/** @see https://github.com/S-Lab-System-Group/HeliosData */
export const helios: TraceFormat = {
  name: "helios",
  label: "a Helios trace",
  isBatch: true,
  signature: [["job_id"], ["vc"], ["gpu_num"], ["node_num"], ["submit_time"]],
  columns: { ...columns, duration: [{ title: "duration", unit: "s" }] },
  leftOut,
  notes: ["The virtual clusters share all nodes, without their quotas."],
};

/**
 * The column `duration` is not read, because in the log of the cluster Kalos it includes the job's wait.
 * @see https://github.com/InternLM/AcmeTrace
 */
export const acme: TraceFormat = {
  name: "acme",
  label: "an Acme trace",
  isBatch: true,
  signature: [["job_id"], ["gpu_time", "type"], ["gpu_num"], ["node_num"], ["submit_time"]],
  columns: { ...columns, memory: [{ title: "mem_per_pod_GB", unit: "gb", per: "pod" }] },
  leftOut,
};
