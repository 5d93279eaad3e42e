/** Names the formats that `bench` does not read, so that a refusal says what the file is and what to do with it. */
import { toLatin1 } from "../../../../base/bytes.ts";

export interface UnsupportedFormat {
  /** The words that follow "it is". */
  readonly what: string;
  readonly hint: string;
}

type Known = readonly [head: RegExp, what: string, hint: string];

const unpack = "unpack it, and give the dump's directory or the table; only gzip is read as it is";
const exportCsv = "export the table as CSV; docs/traces.md lists the columns";
const mapColumns = "a table with a row for each job can be read with --columns; see docs/traces.md";

/** The patterns are matched against the first bytes in hexadecimal. */
const magicNumbers: readonly Known[] = [
  [/^50415231/, "a Parquet file", exportCsv],
  [/^4152524f5731/, "an Arrow or Feather file", exportCsv],
  [/^53514c69746520666f726d6174/, "an SQLite database, as Azure's packing trace is", exportCsv],
  [/^d0cf11e0/, "an Excel workbook (xls)", exportCsv],
  [/^89484446/, "an HDF5 file", exportCsv],
  [/^800[2-5]/, "a Python pickle", exportCsv],
  [/^504b0304/, "a zip archive", unpack],
  [/^.{514}7573746172(00|202000)/, "a tar archive", unpack],
  [/^fd377a585a00/, "compressed with xz", unpack],
  [/^425a683.314159/, "compressed with bzip2", unpack],
  [/^28b52ffd/, "compressed with zstd", unpack],
  [/^377abcaf/, "a 7z archive", unpack],
];

const texts: readonly Known[] = [
  [/^version https:\/\/git-lfs/, "a pointer of Git LFS, without the data", "fetch the data with git lfs pull"],
  [/\bcollection_id\b/, "a table of Google's cluster trace of 2019", mapColumns],
  [/^\d+,\d*,\d+,\d+,\d*,\d,[^,\n]*=,\d?,\d+,/, "the task_events of Google's cluster trace of 2011", mapColumns],
  [/^\d+,\d*,\d+,\d,[^,\n]*=,\d?,/, "the job_events of Google's cluster trace of 2011", mapColumns],
  [/^-?\d+,-?\d+,\d+,\d+,\d+,[A-Z][a-z]+,\d*,[\d.]*$/m, "Alibaba's batch_task of 2017", mapColumns],
  [/\bvmTypeId\b/i, "a table of Azure's packing trace", mapColumns],
  [/\bvmcategory\b|,(Delay-insensitive|Interactive|Unknown),>?\d+,>?[\d.]+$/im, "Azure's vmtable", mapColumns],
  [/\bHashOwner,HashApp\b/, "a table of Azure's trace of functions", mapColumns],
  [/Grid Workloads? (Format|Archive)|\bJobID\s+SubmitTime\s+WaitTime/i, "in the Grid Workloads Format", mapColumns],
  [/^\d\d\/\d\d\/\d{4} [\d:]{8};[A-Z];/, "an accounting log of PBS or Torque", mapColumns],
  [/^"JOB_(FINISH|NEW)" /, "an accounting log of LSF", mapColumns],
  [/^(?=\s*\{)(?=[^]*"slurm"\s*:)(?=[^]*"jobs"\s*:)/i, "the JSON of sacct", "export with sacct --parsable2"],
];

const giveTemplate = "give the manifest of its pods, without template actions, and --pods and --rate";

/** The keys of these files may come in any order, so the patterns are matched against both ends of a text. */
const benchmarks: readonly Known[] = [
  [/^(?=\s*\{)(?=[^]*"(nb_res|subtime)"\s*:)/, "a workload of Batsim", mapColumns],
  [
    /^(?=\s*<)(?=[^]*<platform\b)/,
    "a platform of SimGrid or Batsim",
    "give a table of nodes, or --nodes and --node-shape",
  ],
  [
    /^(?=[^]*\bjobs"?:)(?=[^]*\b(jobIterations|jobType|objectTemplate)"?:)/,
    "a configuration of kube-burner",
    giveTemplate,
  ],
  [
    /^(?=[^]*\bsteps"?:)(?=[^]*\b(tuningSets?|objectBundle|measurements|module)"?:)/,
    "a test of ClusterLoader2",
    giveTemplate,
  ],
  [/\{\{[^{}\n]*\.(Iteration|Replica|JobName)\b/, "an object template of kube-burner", giveTemplate],
  [/\{\{[^{}\n]*\bDefaultParam\b|\bname: "?\{\{ ?\.Name ?\}\}/, "a template of ClusterLoader2", giveTemplate],
];

function firstMatch(known: readonly Known[], head: string): UnsupportedFormat | undefined {
  const [, what, hint = ""] = known.find(([pattern]) => pattern.test(head)) ?? [];
  return what === undefined ? undefined : { what, hint };
}

export function unsupportedBinaryOf(bytes: Uint8Array): UnsupportedFormat | undefined {
  const hex = Array.from(bytes.subarray(0, 300), (byte) => byte.toString(16).padStart(2, "0")).join("");
  // A workbook is a zip archive, whose list of files is at its end.
  if (hex.startsWith("504b0304") && toLatin1(bytes.subarray(-(2 ** 14))).includes("xl/workbook")) {
    return { what: "an Excel workbook (xlsx)", hint: exportCsv };
  }
  return firstMatch(magicNumbers, hex);
}

export function unsupportedTextOf(text: string): UnsupportedFormat | undefined {
  return firstMatch(texts, text.slice(0, 2 ** 13)) ?? otherBenchmarkOf(text);
}

/** A valid manifest may hold such a file in a ConfigMap, so only a text that could not be read should be tested. */
export function otherBenchmarkOf(text: string): UnsupportedFormat | undefined {
  return firstMatch(benchmarks, `${text.slice(0, 2 ** 16)}\n${text.slice(-(2 ** 13))}`);
}
