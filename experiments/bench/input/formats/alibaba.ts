/**
 * The traces of Alibaba's clusters. That of 2023, openb, is a generic table.
 * @see https://github.com/alibaba/clusterdata
 */
import { ValueError } from "../../../../base/values/mod.ts";
import { titled, type TraceFormat } from "./format.ts";

const taskName = [{ title: "job_name", suffix: "task_name" }];
const taskTimes = { arrival: [{ title: "start_time", unit: "s" }], end: [{ title: "end_time", unit: "s" }] };
const unfinishedTasks = [
  { reason: "tasks that never ran", when: { status: /^(Waiting|Ready)$/ } },
  { reason: "tasks that never ran", when: { start_time: /^$/ } },
  { reason: "tasks that had not ended", when: { status: /^Running$/ } },
  { reason: "tasks without an end", when: { end_time: /^(0(\.0)?)?$/ } },
];

/** The trace of 2018 hides the real sizes of memory, and gives them on a scale from 0 to 100. */
const normalizedMemory = { unit: "gib", notation: "0 to 100, taken as GiB" };

export const alibaba2018: TraceFormat = {
  name: "alibaba-2018",
  label: "Alibaba's batch_task of 2018",
  isBatch: true,
  signature: [["instance_num"], ["task_name"], ["plan_cpu"]],
  headerless: {
    titles: "task_name,instance_num,job_name,task_type,status,start_time,end_time,plan_cpu,plan_mem".split(","),
    delimiter: ",",
    row: /^[^,]+,[\d.]*,[^,]+,\w*,[A-Z][a-z]+(,-?[\d.]*){4}$/,
  },
  empty: /^-1(\.0*)?$/,
  columns: {
    name: taskName,
    ...taskTimes,
    count: titled("instance_num"),
    cpu: [{ title: "plan_cpu", unit: "percent" }],
    memory: [{ title: "plan_mem", ...normalizedMemory }],
  },
  leftOut: unfinishedTasks,
  notes: ["A task arrives when it started, and waits for no other. Each of its instances runs as long as the task."],
  nodes: {
    name: "alibaba-2018",
    label: "Alibaba's machine_meta of 2018",
    signature: [["machine_id"], ["cpu_num"], ["mem_size"]],
    headerless: {
      titles: "machine_id,time_stamp,failure_domain_1,failure_domain_2,cpu_num,mem_size,status".split(","),
      delimiter: ",",
      row: /^m_\d+,\d+,[^,]*,[^,]*,\d+,\d+,[A-Za-z_]+$/,
    },
    repeatsNodes: true,
    columns: {
      name: titled("machine_id"),
      cpu: titled("cpu_num"),
      memory: [{ title: "mem_size", ...normalizedMemory }],
    },
  },
};

export const alibaba2020: TraceFormat = {
  name: "alibaba-2020",
  label: "Alibaba's pai_task_table of 2020",
  isBatch: true,
  signature: [["inst_num"], ["task_name"], ["plan_cpu"]],
  headerless: {
    titles: "job_name,task_name,inst_num,status,start_time,end_time,plan_cpu,plan_mem,plan_gpu,gpu_type".split(","),
    delimiter: ",",
    row: /^[^,]+,[^,]+,[\d.]*,[A-Z][a-z]+(,[\d.]*){5},[^,]*$/,
  },
  columns: {
    name: taskName,
    ...taskTimes,
    nodes: titled("inst_num"),
    cpu: [{ title: "plan_cpu", unit: "percent", per: "pod" }],
    // The documentation says GB, but sizes such as 29.296875 are 30,000 MiB.
    memory: [{ title: "plan_mem", unit: "gib", per: "pod" }],
    gpu: [{ title: "plan_gpu", unit: "percent", per: "pod" }],
  },
  leftOut: unfinishedTasks,
  notes: ["A task arrives when it started. Its gpu_type is what it was given, and does not restrict it."],
  nodes: {
    name: "alibaba-2020",
    label: "Alibaba's pai_machine_spec of 2020",
    signature: [["machine"], ["cap_cpu"], ["cap_gpu"]],
    headerless: {
      titles: ["machine", "gpu_type", "cap_cpu", "cap_mem", "cap_gpu"],
      delimiter: ",",
      row: /^[^,]+,(CPU|MISC|T4|P100|V100|V100M32)(,[\d.]+){3}$/,
    },
    columns: {
      name: titled("machine"),
      gpu_model: titled("gpu_type"),
      cpu: titled("cap_cpu"),
      memory: [{ title: "cap_mem", unit: "gib" }],
      gpu: titled("cap_gpu"),
    },
  },
};

export const alibaba2025: TraceFormat = {
  name: "alibaba-2025",
  label: "Alibaba's DLRM trace of 2025",
  signature: [["instance_sn"], ["app_name"], ["creation_time"]],
  hasEarlierPods: true,
  columns: {
    name: titled("instance_sn"),
    user: titled("app_name"),
    arrival: [{ title: "creation_time", unit: "s" }],
    start: [{ title: "scheduled_time", unit: "s" }],
    end: [{ title: "deletion_time", unit: "s" }],
    cpu: titled("cpu_request"),
    memory: [{ title: "memory_request", unit: "gib" }],
    gpu: titled("gpu_request"),
  },
  notes: ["An instance without a creation_time ran before the trace began, and arrives at its start."],
};

function spotPriorityOf(text: string): number {
  if (text === "HP" || text === "Spot") return text === "HP" ? 1 : 0;
  throw new ValueError("is neither HP nor Spot");
}

export const alibabaSpot: TraceFormat = {
  name: "alibaba-spot",
  label: "Alibaba's trace of spot GPUs",
  isBatch: true,
  signature: [["worker_num"], ["organization"], ["gpu_request"]],
  columns: {
    name: titled("job_name"),
    user: titled("organization"),
    arrival: [{ title: "submit_time", unit: "s" }],
    duration: [{ title: "duration", unit: "s" }],
    nodes: titled("worker_num"),
    cpu: [{ title: "cpu_request", per: "pod" }],
    gpu: [{ title: "gpu_request", per: "pod" }],
    gpu_model: titled("gpu_model"),
    priority: [{ title: "job_type", parse: spotPriorityOf, isOnRequest: true }],
  },
  nodes: {
    name: "alibaba-spot",
    label: "the nodes of Alibaba's trace of spot GPUs",
    signature: [["node_name"], ["gpu_capacity_num"]],
    columns: {
      name: titled("node_name"),
      gpu_model: titled("gpu_model"),
      cpu: titled("cpu_num"),
      gpu: titled("gpu_capacity_num"),
    },
  },
};
