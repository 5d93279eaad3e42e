import { deepStrictEqual as equal, ok } from "node:assert/strict";
import fc from "fast-check";
import { settingsFromCorefile } from "../../addons/dns/core/configuration.ts";
import { CorefileError } from "../../addons/dns/core/corefile.ts";
import { decodeMessage, encodeMessage, MessageError } from "../../addons/dns/core/wire.ts";
import { defaultCorefile } from "../../addons/dns/manifests.ts";
import { formatRequestHead, parseResponseHead, readRequest } from "../../addons/ingress/core/http1.ts";
import { HttpError } from "../../addons/ingress/core/message.ts";
import { isAmbiguousPath, normalizePath } from "../../addons/ingress/core/paths.ts";
import { parseBulkBody } from "../../addons/logging/core/bulk.ts";
import { ElasticsearchError } from "../../addons/logging/core/errors.ts";
import { indexDocument, initialFields } from "../../addons/logging/core/fields.ts";
import { entriesOf, readMessage } from "../../addons/logging/core/forward.ts";
import { decodeValues, ForwardError, ValueSplitter } from "../../addons/logging/core/msgpack.ts";
import { compileQuery } from "../../addons/logging/core/query.ts";
import { Search } from "../../addons/logging/core/search.ts";
import { bulkOf, sampleDocuments, sampleSearches } from "../../addons/logging/testing.ts";
import { readExposition } from "../../addons/metrics/core/exposition.ts";
import { simulatedAmountAt } from "../../addons/metrics/core/simulated.ts";
import { decodeManagers } from "../../api/apply/managers.ts";
import { BatchError, decodeBatchRequests, decodeBatchResponses, encodeBatchRequests } from "../../api/batch.ts";
import { CostBudget } from "../../api/cel/budget.ts";
import { compile } from "../../api/cel/compile.ts";
import { evaluate, scopeOf } from "../../api/cel/evaluate.ts";
import { parseDuration, parseTimestamp } from "../../api/cel/functions/conversions.ts";
import { loadParser } from "../../api/cel/parse.ts";
import { loadRegexEngine, PatternError } from "../../api/cel/patterns.ts";
import { dyn } from "../../api/cel/types.ts";
import { CelError, fromJson } from "../../api/cel/values.ts";
import { JsonSyntaxError, parseJson, stringifyWithBigints } from "../../api/codec/json.ts";
import { decode, mediaTypes } from "../../api/codec/mod.ts";
import { decodeMsgpack, encodeMsgpack, MsgpackError } from "../../api/codec/msgpack.ts";
import { encodeYaml, parseYaml, YamlSyntaxError } from "../../api/codec/yaml.ts";
import { checkGates } from "../../api/feature_gates.ts";
import { parseFieldSelector } from "../../api/fields.ts";
import { asRecord } from "../../api/json_value.ts";
import { matchesSelector, parseSelector, SelectorError } from "../../api/labels.ts";
import { applyJsonPatch, applyMergePatch, applyStrategicMergePatch, PatchError } from "../../api/patch/mod.ts";
import { canonicalQuantity, QuantityError } from "../../api/quantity.ts";
import { deployments, pods } from "../../api/resources.ts";
import { sampleObject } from "../../api/samples.ts";
import { ApiError } from "../../api/status.ts";
import { parseTime, parseTimeExact } from "../../api/time.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { decodeReply, decodeWrite } from "../../api/write_stream.ts";
import { JsonPathError, parseJsonPath } from "../../apiserver/crd/json_path.ts";
import { parseAccept } from "../../apiserver/negotiate.ts";
import { decodeProtobuf } from "../../apiserver/protobuf/decode.ts";
import { encodeProtobuf } from "../../apiserver/protobuf/encode.ts";
import { decodeContinue, encodeContinue } from "../../apiserver/registry/continue_token.ts";
import { rewriteHtml } from "../../apiserver/subresources/proxy_links.ts";
import { concatBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import { parseImage } from "../../base/image_name.ts";
import { parseCidr, parseIp, parseIpv4Range, parseIpWithEmbeddedIpv4 } from "../../base/ip.ts";
import { peekText } from "../../base/json_peek.ts";
import { rootUpperDirectory } from "../../base/mountinfo.ts";
import { readPem, writePem } from "../../base/pem.ts";
import { prng } from "../../base/prng.ts";
import { parseTcpPeers } from "../../base/proc_net_tcp.ts";
import { ProtobufError } from "../../base/protobuf.ts";
import { ConfigReader } from "../../base/validation/reader.ts";
import { ValueError } from "../../base/values/mod.ts";
import { readConfiguration } from "../../cluster/compat/config/read.ts";
import { readSchedulerFormat } from "../../cluster/compat/scheduler/scheduler_format.ts";
import { addContext, removeContext } from "../../cluster/host/kubeconfig/context_text.ts";
import { YamlTextError } from "../../cluster/host/kubeconfig/splice.ts";
import { decodeRequest } from "../../cluster/host/supervisor/control.ts";
import { objectsIn } from "../../cluster/operations/lifecycle/mod.ts";
import { configurableFlags, nearestVersion, parseFeatureGates } from "../../cluster/options/mod.ts";
import { CliError } from "../../cluster/system/errors.ts";
import { parseDockerfile } from "../../containers/build/dockerfile/parse.ts";
import { expandVariables, WordError } from "../../containers/build/dockerfile/words.ts";
import { BuildError } from "../../containers/build/errors.ts";
import { parseConfig, parseManifest } from "../../containers/images/documents.ts";
import { LayerWriter } from "../../containers/images/layer_writer.ts";
import { parseChallenges } from "../../containers/images/remote/challenge.ts";
import { parseHosts } from "../../containers/images/remote/hosts.ts";
import { TarReader } from "../../containers/images/tar/reader.ts";
import { TarError } from "../../containers/images/tar/types.ts";
import { tarOf } from "../../containers/images/testing.ts";
import { ImageError } from "../../containers/images/types.ts";
import { readState } from "../../containers/launch/state.ts";
import { compileSeccomp, parseGroups, parsePasswd, readSeccompProfile, SeccompError } from "../../containers/mod.ts";
import { tablesChangedByOthers } from "../../containers/network/nftables/damage.ts";
import { deleteUdpConntrackFlows, NetlinkError } from "../../containers/network/nftables/mod.ts";
import { deleteTableMessage } from "../../containers/network/rules.ts";
import { exchangeReader } from "../../experiments/engine/controller/exchange_reader.ts";
import { parseWaitCondition } from "../../experiments/engine/experiment_file/wait_condition.ts";
import { openTrace } from "../../experiments/bench/input/trace.ts";
import { parseSchedulerFile } from "../../experiments/bench/scheduler_file/read.ts";
import { Arguments } from "../../experiments/demo/console/arguments.ts";
import { compileGoTemplate } from "../../experiments/demo/console/kubectl/output/go_template.ts";
import { compileJsonPath } from "../../experiments/demo/console/kubectl/output/json_path.ts";
import { CommandError } from "../../experiments/demo/console/types.ts";
import { NginxError, parseNginx } from "../../experiments/demo/images/programs/nginx_config.ts";
import { nginxFiles } from "../../experiments/demo/images/programs/nginx_files.ts";
import { ClientHistory } from "../../experiments/engine/client_pods/client_lines.ts";
import { readDumpText } from "../../experiments/input/dumps/cluster_info.ts";
import { compileTemplate } from "../../experiments/input/go_template.ts";
import { parseLogLine } from "../../kubelet/core/cri_log.ts";
import { preStopLength } from "../../kubelet/portable.ts";
import { RequestSplitter } from "../../platform/deno/request_splitter.ts";
import { FrameReader } from "../../platform/framing.ts";
import { decodeGrpcMessage, parseGrpcTimeout } from "../../platform/grpc/status.ts";
import { ConnectionError, encodeFrameHeader } from "../../platform/http2/frames.ts";
import { HpackError } from "../../platform/http2/hpack.ts";
import { decodeHuffman } from "../../platform/http2/huffman.ts";
import { DiskError, NetworkError } from "../../platform/mod.ts";
import { createSimTree } from "../../platform/sim/file_tree.ts";
import { podInfo } from "../../scheduler/core/node_info.ts";
import { etcdCodec } from "../../store/etcd/messages.ts";
import { decodePeerFrame, encodePeerFrame } from "../../store/peer/codec.ts";
import { decodeConfiguration, encodeConfiguration } from "../../store/raft/configuration.ts";
import type { Revision } from "../../store/types.ts";
import { chainStart, decodeSegment, encodeFrame } from "../../store/wal/codec.ts";
import { decodeCommand, decodeEvents, encodeCommand, encodeEvents, unpack, WireError } from "../../store/wire.ts";
import { bytesLike, jsonValue, planted, textOf } from "./input.ts";

/** One parser that reads what strangers, or a damaged disk, may send. */
export interface Target {
  readonly name: string;
  /** Draws an input and tries it: anything that the parser throws must be of the kinds that its callers expect. */
  readonly property: fc.IProperty<[unknown]>;
  /** How many inputs were not refused so far. A target that refuses everything tries nothing but its first check. */
  accepted(): number;
}

type Kind = abstract new (...args: never[]) => Error;

/** @param refusals errors that say "not valid", in the way that the parser promises */
function target<T>(
  name: string,
  input: fc.Arbitrary<T>,
  run: (input: T) => void,
  refusals: readonly Kind[] = [],
): Target {
  let accepted = 0;
  const property = fc.property(input, (value) => {
    try {
      run(value);
      accepted++;
    } catch (error) {
      if (!refusals.some((kind) => error instanceof kind)) throw error;
      if (error instanceof ApiError) ok(error.status.code !== 500, `500: ${error.message}`);
    }
  });
  return { name, property: property as fc.IProperty<[unknown]>, accepted: () => accepted };
}

const text = new TextEncoder();
const random = prng(7);
const podSamples = Array.from({ length: 6 }, () => sampleObject(pods, random));
const deploymentSample = sampleObject(deployments, random);
const key = text.encode("/registry/pods/default/a");
const pair = {
  key,
  value: text.encode("{}"),
  createRevision: 2 as Revision,
  modRevision: 3 as Revision,
  version: 1,
  lease: 0n,
};
const entry = { index: 5, term: 2, kind: "command" as const, data: text.encode("abc") };
const voters = { voters: ["a", "b", "c"], outgoing: [], learners: ["d"], learnersNext: [] };

const json = ["{", "}", "[", "]", ":", ",", '"', '"a"', '"\\u00e9"', "\\", "1", "-", ".5", "e9", "true", "null", " "];
const yaml = [
  "a: ",
  "- ",
  "\n",
  "  ",
  "&x ",
  "*x",
  "<<: ",
  "|",
  ">",
  "!!str ",
  "{",
  "}",
  "[",
  "]",
  "? ",
  '"',
  "'",
  "#",
  "yes",
];
const configuration = [
  ..."nodes role labels taints ports hostPort nodePort servers agents options k3s extraArgs volumes volume port arg mounts extraMounts hostPath cpus memory"
    .split(" ")
    .map((field) => `${field}: `),
  "\n- ",
  "\n  - ",
  "80",
  "8080:80@agent:0",
  "--node-label=a=b",
  "kubeadmConfigPatches: [",
  "kind: ClusterConfiguration",
];
const dockerfile = [
  "RUN ",
  "COPY ",
  "ENV A=",
  "FROM b AS ",
  "HEALTHCHECK CMD ",
  "--mount=type=cache,target=/a ",
  "<<EOF",
  "\nEOF\n",
  "\\\n",
  "\n",
  "# ",
  '["a"]',
  "'",
  '"',
  " a ",
  "=",
];
const kubeconfig = [
  ...yaml,
  "clusters:",
  "contexts:",
  "users:",
  "current-context: ",
  "\r\n",
  "- name: a\n",
  "\n- name: x-1\n  context: {cluster: x-1}\n",
  " []",
  " null",
  '{"users":[',
  "]}",
  "---\n",
];
const dnsSample = Uint8Array.fromHex(
  "000185800001000200000001037765620764656661756c740373766307636c7573746572056c6f63616c0000010001c00c000100010000000500" +
    "040a000014c00c000500010000000500040177c00c00002904d0000000000000",
);
const selector = ["a", "b/c", "=", "==", "!=", "!", " in ", " notin ", "(", ")", ",", ">", "<", "1", " "];
const seccompSample = `{"defaultAction": "SCMP_ACT_ERRNO", "architectures": ["SCMP_ARCH_X86"], "syscalls": [
  {"names": ["read", "kill"], "action": "SCMP_ACT_ALLOW", "args": [{"index": 0, "value": 9, "op": "SCMP_CMP_LT"}]},
  {"name": "bpf", "action": "SCMP_ACT_LOG", "includes": {"caps": ["CAP_BPF"], "minKernel": "5.8"}}]}`;
const cel = [
  "self",
  ".",
  "a",
  "(",
  ")",
  "[",
  "]",
  "1",
  "'x'",
  "+",
  "*",
  "==",
  "&&",
  "?",
  ":",
  "all(",
  "x,",
  "size(",
  "{",
  "}",
];
const path = [
  "/api",
  "/apis",
  "/v1",
  "/namespaces",
  "/pods",
  "/a",
  "/",
  "?",
  "watch=true",
  "&",
  "%2e%2e",
  "%00",
  "%",
  "//",
];

/** Mostly what it should be in base64, with something else for its number or its key. */
const tokenText = fc.tuple(
  fc.constantFrom("1", "-1", "0", "2e3", "1.5", '"5"'),
  textOf(["a", "/", "..", "\\u0000", '"']),
)
  .map(([rv, start]) =>
    btoa(`{"v":"meta.k8s.io/v1","rv":${rv},"start":"${start}"}`.replace(/[^\x20-\x7e]/g, "?")).replace(/=+$/, "")
  );

const parseCel = await loadParser();
const patterns = await loadRegexEngine();
const self = fromJson({ a: { b: [1, 2, "x"] }, x: "y".repeat(50) });

const texts: readonly Target[] = [
  target("a text in stored JSON", fc.json(), (each) => {
    const value: unknown = JSON.parse(each);
    const found = peekText(text.encode(JSON.stringify({ before: value, a: { b: value } })), ["a", "b"]);
    ok(found === (typeof value === "string" ? value : ""));
  }),
  target("JSON agrees with JSON.parse wherever that accepts", textOf(json), (input) => {
    const mine = parseJson(input).value;
    if (mine !== undefined) {
      equal(JSON.parse(JSON.stringify(loose(mine))), JSON.parse(JSON.stringify(JSON.parse(input))));
    }
  }, [JsonSyntaxError]),
  target(
    "a command line of the demo's console",
    textOf([" ", "a", "'a b'", '"a"', "'", '"', "\\", "#", "|", "\n", "-n", "-A", "--all", "--", "="]),
    (line) => {
      const forms = { namespace: { short: "-n", value: "<name>" }, all: { short: "-A" } };
      const words = line.split(" ");
      ok(new Arguments(words, forms, { name: "a", code: 1 }).operands.length <= words.length);
    },
    [CommandError],
  ),
  target(
    "the script of a preStop hook",
    textOf(["sleep ", "sh -c ", "1", ".", "m", " ", ";", "&", "|", "\n", "'", '"', "\\", "#", ">", "D=", "$D", "${"]),
    (script) => {
      const { ms } = preStopLength({ lifecycle: { preStop: { exec: { command: ["sh", "-c", script] } } } });
      ok(Number.isInteger(ms) && ms >= 0);
    },
    [],
  ),
  target("YAML", textOf(yaml), (input) => void parseYaml(input), [YamlSyntaxError]),
  target(
    "manifests",
    textOf([
      ...yaml,
      "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: A\n- { apiVersion: v1, kind: B }\nkind: List\n",
    ]),
    (input) => void [...objectsIn("a.yaml", () => input)],
    [CliError],
  ),
  target(
    "cluster-info dump",
    textOf([
      '{\n"kind": "NodeList", "apiVersion": "v1", "items": []\n}\n{\n"kind": "PodList", "apiVersion": "v1", "items": [{}]\n}\n' +
      "==== START logs for container a of pod b/c ====\n{}==== END logs for container a of pod b/c ====\n",
    ]),
    (input) => {
      const read = readDumpText("dump", input);
      Array.from(read.objects);
      read.finish?.();
    },
    [CliError],
  ),
  target("YAML reads back what it wrote", jsonValue, (value) => {
    const plain = JSON.parse(JSON.stringify(value)) as unknown;
    equal(stringifyWithBigints(parseYaml(encodeYaml(plain)).value), JSON.stringify(plain));
  }),
  target(
    "label selector",
    textOf(selector),
    (input) => void matchesSelector(parseSelector(input), { a: "1", "b/c": "x" }),
    [
      SelectorError,
      ApiError,
    ],
  ),
  target("field selector", textOf(selector), (input) => void parseFieldSelector(input), [SelectorError, ApiError]),
  target(
    "quantity: canonical is a fixed point",
    textOf(["1", "0", ".", "5", "-", "+", "e", "E", "k", "Ki", "m", "n", "G"]),
    (input) => {
      const once = canonicalQuantity(input);
      equal(canonicalQuantity(once), once);
    },
    [QuantityError],
  ),
  target("time", textOf(["2026", "-", "01", "T", ":", "59", "Z", ".", "123456789", "+", "99"]), (input) => {
    void parseTimeExact(input);
    void parseTime(input);
  }),
  target(
    "Accept header",
    textOf(["application/json", "*/*", ";", ",", "q=", "0.5", "as=Table", "v=v1", "g=", " "]),
    (input) => void parseAccept(input),
  ),
  target(
    "a proxied page gains only prefixes",
    textOf(["<a ", "<script ", "</script>", "<!--", "-->", "href", "src", "=", '"', "'", "/", ">", " "]),
    (page) => {
      const prefix = "/\u{10ffff}proxy";
      equal(rewriteHtml(page, { prefix, backendHost: "pod", host: "api" }).replaceAll(prefix, ""), page);
    },
  ),
  target(
    "continue token reads back",
    fc.record({ revision: fc.integer({ min: 1 }), start: fc.string({ minLength: 1 }).map((key) => `a${key}`) }, {
      noNullPrototype: true,
    }),
    (token) => equal(decodeContinue(encodeContinue(token), ""), token),
    [ApiError],
  ),
  target(
    "HTTP/1.1 request boundaries lose no byte",
    fc.array(textOf(["GET / HTTP/1.1", "\r\n", "\n", "Content-Length: ", "Transfer-Encoding: chunked", "0", "3", "a"])),
    (chunks) => {
      const splitter = new RequestSplitter();
      const sent = chunks.map((chunk) => text.encode(chunk));
      const forwarded = concatBytes(sent.map((chunk) => splitter.push(chunk).forward));
      equal(forwarded, concatBytes(sent).subarray(0, forwarded.length));
    },
  ),
  target("continue token", tokenText, (input) => void decodeContinue(input, ""), [ApiError]),
  target(
    "JSONPath of printer columns",
    textOf([".", "a", "[", "]", "*", "'b'", "?(", "@", "==", ")", "\\.", "0", ":", "{", "}"]),
    (input) => void parseJsonPath(input),
    [JsonPathError],
  ),
  target(
    "condition of a controller's probe",
    fc.tuple(
      fc.constantFrom("condition=", "jsonpath="),
      textOf([".", "a", "[", "]", "=", "==", "'", "?(@", ")", "{", "}"]),
    ),
    (parts) => void parseWaitCondition(parts.join("")),
    [ValueError],
  ),
  target(
    "a controller's connection",
    fc.tuple(
      fc.constantFrom("h2", "http/1.1"),
      fc.uint8Array({ maxLength: 60 }),
      fc.integer({ min: 0, max: 9 }),
      fc.nat(255),
    ),
    ([protocol, payload, type, flags]) => {
      const reader = exchangeReader(protocol, () => {});
      const frame = concatBytes([encodeFrameHeader(type, flags, 1, payload.length), payload]);
      reader.fromClient(concatBytes([new Uint8Array(24), frame]), 0);
      reader.fromServer(frame);
    },
    [ConnectionError, HpackError],
  ),
  target(
    "pattern of a schema",
    textOf(["a", "(", ")", "*", "+", "?", "|", "[", "]", "^", "$", "\\d", "{1,9}", "(?:", "(?i)"]),
    (input) => void patterns.compile(input)("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!"),
    [PatternError],
  ),
  target("CEL: parsed and evaluated within its budget", textOf(cel), (input) => {
    void evaluate(parseCel(input), scopeOf({ self }), new CostBudget(10_000), { patterns });
  }, [CelError]),
  target("CEL: type-checked, and its cost estimated", textOf(cel), (input) => {
    const { cost } = compile(input, { variables: { self: dyn }, sizeAt: () => 10 }, {
      parse: parseCel,
      patterns,
      features: defaultFeatures,
    });
    ok(cost >= 0, `the cost is ${cost}`);
  }, []),
  target(
    "CEL duration, timestamp and address",
    textOf(["1", "h", "m", ".", "-", ":", "f", "2026", "T", "Z", "::"]),
    (input) => {
      void parseDuration(input);
      void parseTimestamp(input);
    },
  ),
  target(
    "an IP address or range",
    textOf(["0", "1", "10", "255", "256", "ffff", ".", ":", "::", "/", "%", "10.0.0.1"]),
    (input) => {
      for (const parse of [parseIp, parseIpWithEmbeddedIpv4, parseCidr, parseIpv4Range]) parse(input);
    },
  ),
  target(
    "a registry's challenge",
    textOf(["Bearer ", "Basic ", "realm", "=", '"', ",", " ", "\\", "https://a/b", "scope"]),
    (input) => void parseChallenges(input),
  ),
  target(
    "a trace of pods",
    // Most cells are valid, because one bad cell refuses the whole trace.
    fc.array(
      fc.tuple(...["1", "1Gi", "1", "1", "2", "a", "1"].map((valid) =>
        fc.oneof(
          { weight: 12, arbitrary: fc.constant(valid) },
          textOf([",", ";", "\n", '"', "1", ".", "500", "Gi", "-", "e9", "2026-01-31", ":", "m", " ", "a|b"]),
        )
      )).map((cells) => cells.join()),
      { minLength: 1, maxLength: 3 },
    ).map((rows) => rows.join("\n")),
    (input) => {
      const text = `cpu,memory,gpu,arrival,end,group,priority\n${input}`;
      const { count, podAt } = openTrace(text, { file: "a.csv" }).read([]).pods;
      for (let i = 0; i < count; i++) podInfo(podAt(i));
    },
    [CliError],
  ),
  target(
    "a scheduler file",
    fc.tuple(
      fc.constantFrom("pod: { spec: { containers: % } }", "files: { a: % }", "job: %", "variables: %", "period: %"),
      textOf(["$(", ")", "$", "job.name", "$(task.size)", "[{ $for: task, name: ", "}]", "{ a: ", "}", "null", "1"]),
    ).map(([field, value]) => `name: a\ncommands: { a: b }\n${field.replace("%", () => value)}`),
    (text) => void parseSchedulerFile(text, { path: "a.yaml", environment: {} }),
    [ValueError, YamlSyntaxError],
  ),
  target(
    "a trace in a known format",
    fc.constantFrom(
      "JobID|JobName|Submit|Start|End|Elapsed|NNodes|ReqMem|AllocTRES\n7|a|5|6|9|1-00:00:03|2|4Gn|cpu=5,gres/gpu=3",
      "JobID Submit Elapsed NCPUS\n----- ------ ------- -----\n    7      5   01:00    1K",
      "; MaxProcs: 8\n1 0 5 60 4 -1 -1 4 90 -1 1 2 3 -1 1 -1 -1 -1",
      "a,worker,2.0,Terminated,5.0,9.0,600.0,29.3,50.0,T4",
      "M1,3,j_1,1,Terminated,5,9,100,0.2",
      '[{"jobid":"a","submitted_time":"5","attempts":[{"start_time":"6","end_time":"9","detail":[{"gpus":[0]}]}]}]',
    ).chain((valid) =>
      fc.tuple(fc.nat(valid.length), fc.nat(3), textOf([...',| \n"-.:+=0K[]{}', "-1", "99", "null", "Unknown"]))
        .map(([at, length, text]) => valid.slice(0, at) + text + valid.slice(at + length))
    ),
    (input) => {
      const { count, podAt, rowAt } = openTrace(input, { file: "a" }).read([]).pods;
      for (let i = 0; i < Math.min(count, 10); i++) {
        podInfo(podAt(i));
        rowAt?.(i).columns();
      }
    },
    [CliError],
  ),
  target(
    "a Go template",
    textOf([
      ...'()|"`\\ \n0a',
      "{{",
      "}}",
      "{{- ",
      " -}}",
      "/*",
      "*/",
      ".Index",
      "$i",
      ":=",
      "Mod ",
      "{{if 1}}",
      "{{else}}",
      "{{end}}",
    ]),
    (input) => void compileTemplate(input)(new Map([["Index", 1]])),
    [ValueError],
  ),
  target(
    "kubectl's Go template",
    textOf([
      "{{",
      "}}",
      "{{range .a}}",
      "{{if .b}}",
      "{{else}}",
      "{{end}}",
      ".a",
      "$",
      "(",
      ")",
      "|",
      " ",
      "index ",
      "printf ",
      '"%s"',
      "0",
    ]),
    (input) => void compileGoTemplate(input)({ a: [{ b: 1 }, null] }),
    [CommandError],
  ),
  target(
    "kubectl's JSONPath",
    textOf(["{", "}", "{range .a[*]}", "{end}", ".a", "..b", "[", "]", "0", ":", "?(@.b==1)", '"', "\\"]),
    (input) => void compileJsonPath(input)({ a: [{ b: 1 }, null] }),
    [CommandError],
  ),
  target("a line of a client pod", textOf(["ok ", "fail ", "unknown ", "has ", "1", ".", "ms", " ", "\t"]), (text) => {
    const history = new ClientHistory();
    history.add({ atMs: 0, text });
    ok(history.rows(() => true).every(({ dueMs, latencyMs }) => Number.isFinite(dueMs) && latencyMs >= 0));
  }),
  target(
    "a register's line of a client pod",
    fc.tuple(
      fc.constantFrom("", "read k ", "write k v 1 "),
      textOf(["write ", "read ", " ok", " fail", "- ", "1", "2 ", ".", ",", "e", " "]),
    ),
    (parts) => {
      const history = new ClientHistory("registers");
      history.add({ atMs: 0, text: parts.join("") });
      ok(history.rows(() => true).every(({ dueMs, latencyMs }) => Number.isFinite(dueMs) && latencyMs >= 0));
    },
  ),
  target("a Dockerfile", textOf(dockerfile), (input) => void parseDockerfile(`FROM a\n${input}`), [BuildError]),
  target(
    "a word of a Dockerfile",
    textOf(["$", "{", "}", "A", ":-", ":+", "?", "'", '"', "\\", " "]),
    (input) => void expandVariables(input, "\\", (name) => name),
    [WordError],
  ),
  target(
    "hosts.toml",
    textOf(["server", "=", '"', "'", "https://a", '[host."https://b"]', "[", "]", "\n", "ca", "#", "capabilities"]),
    (input) => void parseHosts(input, "hosts.toml"),
    [ImageError],
  ),
  target(
    "kube-scheduler's configuration",
    textOf([
      ...yaml,
      "plugins: ",
      "score: ",
      "enabled: ",
      "pluginConfig: ",
      "args: ",
      "name: ",
      "weight: ",
      "NodeResourcesFit",
      "scoringStrategy: ",
    ]),
    (input) => void readSchedulerFormat(`kind: KubeSchedulerConfiguration\nprofiles:\n- ${input}`, new ConfigReader()),
  ),
  target(
    "a cluster's configuration, ours, kind's, k3d's and kwokctl's",
    fc.tuple(
      fc.constantFrom(
        "sauropod.dev/v1alpha1 Cluster",
        "kind.x-k8s.io/v1alpha4 Cluster",
        "k3d.io/v1alpha5 Simple",
        "config.kwok.x-k8s.io/v1alpha1 KwokctlConfiguration",
      ),
      textOf([...yaml, ...configuration]),
    ),
    ([format, input]) => {
      const [apiVersion, kind] = format.split(" ");
      readConfiguration(text.encode(`apiVersion: ${apiVersion}\nkind: ${kind}\n${input}`), "a.yaml", configurableFlags);
    },
    [CliError],
  ),
  target("kubeconfig: a context that came and went leaves the same text", textOf(kubeconfig), (input) => {
    const context = { name: "x-1", server: "https://127.0.0.1:1", ca: "a", cert: "b", key: "c" };
    const without = removeContext(input, context.name, null);
    const { text, undo } = addContext(without, context);
    equal(removeContext(text, context.name, undo), without);
    removeContext(text, context.name, null);
  }, [YamlTextError]),
  target("DNS message: what is read is written, and read again", bytesLike([dnsSample]), (input) => {
    const message = decodeMessage(input);
    equal(decodeMessage(encodeMessage(message)), message);
  }, [MessageError]),
  target("netlink answers", bytesLike([deleteTableMessage("table")]), (input) => {
    deleteUdpConntrackFlows({ maxBytes: 4096, exchange: () => input }, () => true);
  }, [NetlinkError]),
  target(
    "mountinfo",
    bytesLike([utf8("8 6 0:5 / / rw - overlay overlay rw,upperdir=/a\\040b,workdir=/w\n")]),
    (input) => {
      rootUpperDirectory(fromUtf8(input));
    },
  ),
  target("/proc/net/tcp", bytesLike([utf8("   2: 0201400A:9C41 0303400A:1538 01 0\n")]), (input) => {
    parseTcpPeers(fromUtf8(input));
  }),
  target("nftables notifications", bytesLike([deleteTableMessage("table")]), (input) => {
    tablesChangedByOthers([input], 1);
  }, [NetlinkError]),
  target("PEM", bytesLike([utf8("a\n-----BEGIN A-----\nB: c\n\nAAAA\n-----END A-----\n")]), (input) => {
    const written = readPem(fromUtf8(input)).map(writePem).join("");
    equal(readPem(written).map(writePem).join(""), written);
  }, []),
  target(
    "nginx.conf",
    bytesLike(Object.values(nginxFiles).map((text) => utf8(text))),
    (input) => void parseNginx(fromUtf8(input), ""),
    [NginxError],
  ),
  target("Corefile", bytesLike([utf8(defaultCorefile)]), (input) => void settingsFromCorefile(fromUtf8(input)), [
    CorefileError,
  ]),
  target(
    "ingress request",
    bytesLike([utf8("PUT /a?b HTTP/1.1\r\nHost: a\r\nA: b\r\nContent-Length: 1\r\n\r\n")]),
    (input) => {
      const written = formatRequestHead(readRequest(fromUtf8(input)), false);
      equal(formatRequestHead(readRequest(written), false), written);
    },
    [HttpError],
  ),
  target("ingress response", bytesLike([utf8("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")]), (input) => {
    parseResponseHead(fromUtf8(input));
  }, [HttpError]),
  target("ingress path", textOf(["/", ".", "%", "%2e", "%2f", "%32", "e", ";"]), (input) => {
    if (!isAmbiguousPath(`/${input}`)) equal(normalizePath(normalizePath(`/${input}`)), normalizePath(`/${input}`));
  }),
  target("Prometheus text", bytesLike([utf8('# TYPE a counter\na{b="c\\n",d="e"} 1e3 12\n')]), (input) => {
    ok(readExposition(fromUtf8(input), 0).every(({ value }) => Number.isFinite(value)));
  }),
  target("log query", textOf(["a", "ns:", "@timestamp:", "now-1d", " ", " AND ", " TO ", ...'()[]"*\\->']), (query) => {
    // Nothing that was typed reaches FTS5 outside of quotes.
    const { match } = compileQuery({ query_string: { query } }, initialFields(), 0);
    ok(/^("\d+:[^"]*"\*?|[() ]|AND|OR|NOT|all|none)+$/.test(match), match);
  }, [ElasticsearchError]),
  target(
    "log search",
    fc.tuple(fc.constantFrom(...sampleSearches), fc.array(fc.nat(), { maxLength: 6 }), jsonValue),
    (input) => {
      const search = new Search(asRecord(planted(...input)), 0);
      const fields = initialFields();
      for (const each of sampleDocuments(3)) indexDocument(JSON.stringify(each), fields, 0);
      compileQuery(search.query, fields, 0);
      search.result();
    },
    [ElasticsearchError],
  ),
  target("log bulk", bytesLike([utf8(bulkOf(sampleDocuments(2)))]), (input) => {
    for (const { source } of parseBulkBody(fromUtf8(input), "a")) {
      ok(Number.isInteger(indexDocument(source, initialFields(), 0).timeMs));
    }
  }, [ElasticsearchError]),
  target(
    "forward protocol",
    bytesLike([encodeMsgpack(["t", [[1e9, { a: [1.5, -300, "b"] }]], { chunk: "c" }])]),
    (input) => {
      for (const message of new ValueSplitter().push(input).flatMap(decodeValues).map(readMessage)) {
        const events = message?.events ?? [];
        entriesOf(events instanceof Uint8Array ? decodeValues(events) : events, {
          tag: "",
          id: "",
          isTrusted: false,
          nowMs: 0,
        });
      }
    },
    [ForwardError],
  ),
  target("simulated usage", textOf(["1", "0", "m", "e", "Gi", " for ", ",", "-"]), (input) => {
    ok((simulatedAmountAt(input, 1) ?? 0) >= 0);
  }),
  target(
    "Kubernetes version",
    textOf(["1.34", "v1.29", "1.", "3", ".x", "-", ":", "/", "@"]),
    (input) => void nearestVersion(input, () => {}),
    [ValueError],
  ),
  target(
    "feature gates",
    textOf(["AllBeta", "WatchList", "=false", "=", ",", " "]),
    (input) => void checkGates("1.36", parseFeatureGates(input)),
    [ValueError],
  ),
  target("image name", textOf(["a", "/", ":", "@", "sha256", ".", "-", "A", "80"]), (input) => void parseImage(input)),
  target("gRPC status message and timeout", textOf(["%", "2", "F", "1", "S", "m", "u", "H"]), (input) => {
    void decodeGrpcMessage(input);
    void parseGrpcTimeout(input);
  }),
];

const layers = [
  tarOf([{ path: "a/", mode: 0o755 }, { path: "a/b", text: "text" }, { path: "a/.wh.c" }]),
  tarOf([{ path: "long/".repeat(40), kind: "link", link: "x", extended: new Map([["user.a", new Uint8Array(9)]]) }]),
];
const part = { mediaType: "x", digest: `sha256:${"0".repeat(64)}`, size: 1, platform: { os: "linux" } };
const imageDocuments = [{ layers: [part] }, { manifests: [part] }].map((each) =>
  utf8(JSON.stringify({ schemaVersion: 2, config: part, rootfs: { diff_ids: [part.digest] }, history: [{}], ...each }))
);

const bytes: readonly Target[] = [
  target("a layer", bytesLike(layers), (input) => {
    const reader = new TarReader(new LayerWriter(createSimTree({ privileged: true })));
    reader.write(input);
    reader.finish();
  }, [TarError, DiskError]),
  target(
    "an image's manifest and configuration",
    bytesLike(imageDocuments),
    (input) => {
      parseManifest(input, "a manifest");
      parseConfig(input, "a configuration");
    },
    [ImageError],
  ),
  target(
    "an object's JSON",
    bytesLike(podSamples.map((pod) => utf8(JSON.stringify(pod)))),
    (input) => void decode(input, mediaTypes.json, pods.type, { fieldValidation: "Strict" }),
    [ApiError],
  ),
  target("msgpack", bytesLike(podSamples.map(encodeMsgpack)), (input) => void decodeMsgpack(input), [MsgpackError]),
  target(
    "an object's protobuf",
    bytesLike(podSamples.map((pod) => encodeProtobuf(pod, pods.type))),
    (input) => void decodeProtobuf(input, pods.type),
    [ProtobufError],
  ),
  target(
    "batch of requests",
    bytesLike([
      encodeBatchRequests([{ method: "GET", path: "/api", contentType: "", accept: "", body: new Uint8Array(3) }]),
    ]),
    (input) => void decodeBatchRequests(input),
    [BatchError],
  ),
  target("streamed write", bytesLike([utf8('["POST","/api","","",true]\n{}')]), (input) => void decodeWrite(input), [
    BatchError,
  ]),
  target(
    "reply to a streamed write",
    bytesLike([utf8('[1,200,"","",["a"]]\n{}')]),
    (input) => void decodeReply(input),
    [BatchError],
  ),
  target("state of a container", bytesLike([new Uint8Array(40).fill(1)]), (input) => void readState(input)),
  target("batch of answers", bytesLike([utf8("x")]), (input) => void decodeBatchResponses(input), [BatchError]),
  target(
    "container log line",
    bytesLike([utf8("2026-01-01T00:00:00.000000001Z stdout F hello")]),
    (input) => void parseLogLine(input),
  ),
  target("store values", bytesLike([Uint8Array.of(0x93, 1, 0xa1, 0x61, 0xc0)]), (input) => void unpack(input), [
    WireError,
  ]),
  target(
    "store command",
    bytesLike([
      encodeCommand({ kind: "leaseGrant", id: 7n, ttlSeconds: 5 }),
      encodeCommand({
        kind: "txn",
        request: { compare: [], success: [{ kind: "put", key, value: key }], failure: [] },
      }),
    ]),
    (input) => void decodeCommand(input),
    [WireError],
  ),
  target(
    "store events",
    bytesLike([encodeEvents([{ type: "put", kv: pair }])]),
    (input) => void decodeEvents(input, true),
    [WireError],
  ),
  target(
    "frames between members",
    bytesLike([
      encodePeerFrame({ kind: "hello", version: 2, clusterId: "c", from: "a", to: "b", address: "tcp:a:1" }),
    ]),
    (input) => void decodePeerFrame(input, { from: "a", to: "b" }),
  ),
  target(
    "configuration of members",
    bytesLike([encodeConfiguration(voters, utf8("why"))]),
    (input) => void decodeConfiguration(input),
    [RangeError],
  ),
  target(
    "segment of the log",
    bytesLike([encodeFrame(chainStart, [{ kind: "entries", entries: [entry] }]).bytes]),
    (input) => void decodeSegment(input, null),
  ),
  target(
    "etcd request",
    bytesLike([
      etcdCodec.encode("PutRequest", { key, value: key, lease: 5n }),
      etcdCodec.encode("TxnRequest", { success: [{ request_put: { key, value: key } }] }),
    ]),
    (input) => {
      void etcdCodec.decode("PutRequest", input);
      void etcdCodec.decode("TxnRequest", input);
      void etcdCodec.decode("WatchRequest", input);
    },
    [ProtobufError],
  ),
  target(
    "length-prefixed frames",
    bytesLike([Uint8Array.of(0, 0, 0, 2, 1, 2)]),
    (input) => new FrameReader(1000).push(input, (frame) => ok(frame.length <= 1000)),
    [NetworkError],
  ),
  target("Huffman text", bytesLike([Uint8Array.of(0xf1, 0xe3, 0xc2, 0xe5)]), (input) => void decodeHuffman(input)),
  target("seccomp profile", bytesLike([utf8(seccompSample)]), (input) => {
    void compileSeccomp(readSeccompProfile(fromUtf8(input)), { processor: "x86_64", capabilities: [] });
  }, [SeccompError]),
  target("/etc/passwd and /etc/group", bytesLike([utf8("root:x:0:0:root:/root:/bin/sh\nlog:x:7:a,b\n")]), (input) => {
    for (const { uid, gid } of parsePasswd(fromUtf8(input))) ok(uid >= 0 && gid >= 0);
    for (const { gid } of parseGroups(fromUtf8(input))) ok(gid >= 0);
  }),
  target("control request", bytesLike([utf8('{"op":"status"}')]), (input) => void decodeRequest(input)),
];

const values: readonly Target[] = [
  target(
    "JSON patch leaves its input alone",
    fc.tuple(fc.array(operation()), jsonValue),
    ([patch, document]) => untouched(document, () => applyJsonPatch(document, patch)),
    [PatchError],
  ),
  target("JSON patch of any shape", jsonValue, (patch) => void applyJsonPatch({ a: [1] }, patch), [PatchError]),
  target(
    "merge patch leaves its input alone",
    fc.tuple(jsonValue, jsonValue),
    ([document, patch]) => untouched(document, () => applyMergePatch(document, patch)),
    [PatchError],
  ),
  target(
    "strategic merge patch",
    fc.tuple(fc.constantFrom(...podSamples, deploymentSample), jsonValue),
    ([document, patch]) => untouched(document, () => applyStrategicMergePatch(document, { spec: patch }, pods.type)),
    [PatchError],
  ),
  target(
    "managed fields",
    jsonValue,
    (fields) =>
      void decodeManagers([{
        manager: "m",
        operation: "Apply",
        apiVersion: "v1",
        fieldsType: "FieldsV1",
        fieldsV1: fields as object,
      }]),
  ),
];

export const targets: readonly Target[] = [...texts, ...bytes, ...values];
export const paths = textOf(path);

function operation(): fc.Arbitrary<unknown> {
  const place = textOf(["/a", "/0", "/-", "/__proto__", "~1", "~0", "/constructor/prototype"]);
  return fc.record({
    op: fc.constantFrom("add", "remove", "replace", "move", "copy", "test", "spoil"),
    path: place,
    from: place,
    value: jsonValue,
  }, { requiredKeys: ["op"] });
}

/** Neither the document nor any object's prototype is changed, whatever becomes of the patch. */
function untouched(document: unknown, patch: () => unknown): void {
  const before = JSON.stringify(document);
  try {
    patch();
  } finally {
    equal(JSON.stringify(document), before);
    equal(Object.keys(Object.prototype), []);
    ok(!("polluted" in {}));
  }
}

/** Large integers as the doubles that JSON.parse makes of them. */
function loose(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (Array.isArray(value)) return value.map(loose);
  if (typeof value !== "object" || value === null) return value;
  const object: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(value)) {
    Object.defineProperty(object, name, { value: loose(item), enumerable: true });
  }
  return object;
}
