/** Draws a Corefile and the queries for it. */
import { type Choose, chooser } from "../kit/random.ts";
import type { Block, Node } from "./blocks.ts";
import type { Query } from "./network.ts";
import { generateQueries, slowQueries } from "./queries.ts";

export interface Scenario {
  /** The text, with the placeholders that {@linkcode render} fills. */
  readonly corefile: string;
  /** The blocks that answer the queries. They are those of the earlier file if this one is invalid. */
  readonly blocks: readonly Block[];
  /** The file is meant to be refused by both servers, by ours alone, or by CoreDNS alone. */
  readonly flaw: "invalid" | "unsupported" | "tolerated" | null;
  /** The file arrives by a reload, and not only at the start. */
  readonly isReloaded: boolean;
  /** The queries wait for time-outs, so the file has no cache. */
  readonly isSlow: boolean;
  readonly queries: readonly Query[];
}

/** The file that a server runs before a reload. */
export const earlierCorefile =
  ".@PORT@ {\n ready\n reload\n hosts {\n  192.0.2.99 db.corp.example\n  fallthrough\n }\n" +
  " kubernetes cluster.local@API_BLOCK@\n forward . 127.0.0.11\n}\n";

const earlierBlock: Block = {
  keys: ".",
  nodes: [{ words: "kubernetes cluster.local" }, { words: "forward . 127.0.0.11" }],
};

/** CoreDNS needs the address of its API, and a port that the upstream resolvers do not have. */
export function render(corefile: string, { port, api }: { port: number; api: string | null }): string {
  return corefile.replaceAll("@PORT@", `:${port}`)
    .replaceAll("@API_BLOCK@", api === null ? "" : " {@API@\n}")
    .replaceAll("@API@", api === null ? "" : `\nendpoint ${api}`);
}

function shuffled<T>(pick: Choose, items: readonly T[]): T[] {
  const result: T[] = [];
  for (const item of items) result.splice(pick(0, ...result.map((_, i) => i + 1)), 0, item);
  return result;
}

/** Draws one line from each group. An empty line stands for none. */
function lines(pick: Choose, ...groups: string[][]): Node[] {
  return shuffled(pick, groups.map((group) => pick(...group)).filter((words) => words !== "")).map((words) => ({
    words,
  }));
}

function kubernetes(pick: Choose): Node {
  // CoreDNS would take a leading in-addr.arpa for the cluster's domain.
  const zones = pick(
    "cluster.local in-addr.arpa ip6.arpa",
    "cluster.local in-addr.arpa ip6.arpa",
    "cluster.local",
    "Cluster.Local. in-addr.arpa k8s.example",
    "cluster.local 10.96.0.0/16 10.244.0.0/22 fd00::/16",
  );
  const block = lines(
    pick,
    ["", "pods insecure", "pods verified", "pods disabled"],
    ["", "", "ttl 30", "ttl 0", "ttl 2", "ttl 600"],
    ["", "fallthrough in-addr.arpa ip6.arpa", "fallthrough", "fallthrough 10.244.0.0/16 bank.svc.cluster.local"],
    ["", "", "", "endpoint_pod_names"],
    ["", "", "", "ignore empty_service"],
    ["", "", "", "", "namespaces shop"],
    ["", "", "", "", "", "namespaces bank kube-system"],
  );
  return { words: `kubernetes ${zones}`, block };
}

function forward(pick: Choose, isSlow: boolean): Node {
  const [to, policy] = pick<[string, string]>(
    ["/etc/resolv.conf", ""],
    ["127.0.0.11", ""],
    ["dns://127.0.0.12:5353", ""],
    ["127.0.0.21 127.0.0.22:53", pick("", "policy random", "policy round_robin")],
    [isSlow ? "127.0.0.99 127.0.0.11" : "127.0.0.12:5353 127.0.0.11", "policy sequential"],
    ["{$UPSTREAM}", ""],
  );
  const block = lines(
    pick,
    [policy],
    ["", "", "", "force_tcp", "prefer_udp"],
    ["", "", "max_concurrent 1000", "max_concurrent 0"],
    ["", "", "", "except lab.corp.example", "except example.org 10.0.0.0/8"],
    ["", "", "", "", "except old.example"],
    ["", "", "", "expire 10s", "max_fails 3", "health_check 0.5s", "health_check 5s no_rec"],
  );
  return { words: `forward ${isSlow ? "." : pick(".", ".", ".", ".", "corp.example", "Example.org.")} ${to}`, block };
}

function cache(pick: Choose): Node {
  const block = lines(
    pick,
    ["", "", "success 9984 30", "success 5000", "success 100 600 60", "success 2000 100000 0"],
    ["", "", "denial 9984 5", "denial 2500 90 70"],
    ["", "", "", "serve_stale", "serve_stale 30m"],
  );
  return {
    words: `cache ${pick("30", "30", "", "3", "100000", "60 corp.example cluster.local", "example.org")}`,
    block,
  };
}

function hosts(pick: Choose): Node {
  const entries = lines(
    pick,
    ["192.0.2.7 db.corp.example", "192.0.2.7 DB.corp.example. printer.example.org"],
    ["", "192.0.2.8 db.corp.example", "2001:db8::7 db.corp.example"],
    ["", "", "192.0.2.9 web.shop.svc.cluster.local"],
    ["", "", "ttl 60", "ttl 1"],
    ["", "", "no_reverse"],
    ["", "", "reload 1m30s", "reload 0"],
  );
  const last = lines(pick, ["fallthrough", "fallthrough", "fallthrough", "", "fallthrough cluster.local example.org"]);
  const source = pick("", "", "/mnt/NodeHosts", "/mnt/NodeHosts corp.example", "/mnt/absent example.org corp.example");
  return { words: `hosts ${source}`, block: [...entries, ...last] };
}

const rewriteRules = [
  ["name shop.example.org web.shop.svc.cluster.local"],
  ["name exact Shop.example.org. db.shop.svc.cluster.local."],
  ["name exact www.old.example alias.example.org"],
  ["name suffix .old.example .corp.example"],
  ["name suffix .old.example. .shop.svc.cluster.local.", "answer auto"],
  ["name prefix www long"],
  ["name prefix db. short.", "answer auto"],
  ["name substring lab.corp shop.svc.cluster.local.x"],
  ["name substring old.example example.org", "answer auto"],
  [String.raw`name regex (.*)\.old\.example {1}.shop.svc.cluster.local`],
  [String.raw`name regex ^(web|db)\.old\.example\.$ {1}.shop.svc.cluster.local`, "answer auto"],
  [
    String.raw`name regex (.+)\.old\.example {1}.shop.svc.cluster.local`,
    String.raw`answer name (.+)\.shop\.svc\.cluster\.local {1}.old.example`,
    String.raw`answer value (.+)\.shop\.svc\.cluster\.local {1}.old.example`,
  ],
  [
    String.raw`name regex (?P<host>[a-z]+)\.lab\.corp\.example {1}.example.org`,
    String.raw`answer name (.*)\.example\.org {1}.lab.corp.example`,
  ],
];

function rewrite(pick: Choose): Node {
  const rule = pick(...rewriteRules);
  // CoreDNS 1.8.4 undoes a chain of rules in the wrong order, so only rules that change no answer are chained.
  const isPlain = rule.length === 1 && /^name (suffix|prefix|regex)/.test(rule.join());
  const words = `rewrite ${pick("", "stop", isPlain ? "continue" : "")}`;
  if (pick(true, false)) return { words: `${words} ${rule.join(" ")}` };
  return { words, block: rule.map((each) => ({ words: each })) };
}

function directivesOf(pick: Choose, isMain: boolean, isSlow: boolean): Node[] {
  const sometimes = (make: (pick: Choose) => Node, ...odds: boolean[]) => pick(...odds) ? [make(pick)] : [];
  const resolving = [
    ...sometimes(kubernetes, isMain, isMain, isMain, isMain, false),
    ...sometimes((pick) => forward(pick, isSlow), true, true, true, true, isSlow),
    ...sometimes(hosts, !isSlow, false),
  ];
  return [
    ...resolving.length > 0 ? resolving : [forward(pick, isSlow)],
    ...sometimes(cache, !isSlow, !isSlow, false),
    ...[1, 2, 3].flatMap(() => sometimes(rewrite, isMain && !isSlow, false)),
    ...lines(pick, ["errors", "errors", ""], ["", "loop"], ["", "loadbalance", "loadbalance round_robin"]),
    ...lines(pick, ["", "", "", "log", 'log . "{remote} {name}"', "log example.org corp.example"]),
    ...sometimes(() => ({ words: "log", block: lines(pick, ["class denial error", "class all"]) }), true, false, false),
    ...isMain
      ? [
        { words: "health", block: lines(pick, ["", "lameduck 5s", "lameduck 1m0.5s"]) },
        ...lines(pick, ["ready", "ready :8181", "ready 0.0.0.0:8181", "ready [::]:8181"]),
        ...lines(pick, ["", "prometheus :9153", "prometheus localhost:9253"], ["reload", "reload 10s 2s", ""]),
      ]
      : [],
  ];
}

/** Each flaw is a line of the main block, which replaces that block's directive of the same name. */
const flaws = {
  invalid: [
    "nosuchplugin",
    "Cache 30",
    "forward .",
    "forward . resolver.example.org",
    "forward . 127.0.0.11 {\npolicy fastest\n}",
    "forward . 127.0.0.11 {\nexcept\n}\nfoward . 127.0.0.11",
    "kubernetes cluster.local {@API@\npods sometimes\n}",
    "kubernetes cluster.local {@API@\nttl 3601\n}",
    "kubernetes cluster.local {@API@\nupstreams\n}",
    "cache 30 {\nsuccess many\n}",
    "cache {\ndenial\n}",
    "health {\nlameduck soon\n}",
    "hosts {\nttl 70000\n}",
    "rewrite name onlyone",
    "rewrite name regex (a b",
    "reload often",
    "}\n.@PORT@ {\nerrors",
  ],
  unsupported: [
    "template IN A example.net {\nrcode NXDOMAIN\n}",
    "any",
    "cache 30 {\nprefetch 10\n}",
    "kubernetes cluster.local {@API@\nnoendpoints\n}",
    "rewrite type ANY HINFO",
    "rewrite name regex (a|b)+c d",
    "forward . tls://127.0.0.11",
    "}\nexample.net:5300 {\nerrors",
  ],
  tolerated: [
    "cache 30\ncache 60",
    "cache 0",
    "health { lameduck 5s }",
    "health {\nlameduck 5\n}",
    "hosts {\nfallthrough\n192.0.2.7 db.corp.example\n}",
    "forward . /mnt/absent",
    "loop now",
  ],
};

/** Writes nodes with a drawn indentation, and with comments, quotes and blank lines. */
function write(pick: Choose, { words, block = [] }: Node, indent: string): string {
  const [name = "", ...args] = words.split(" ").filter((word) => word !== "");
  const quoted = args.map((word) => /["{}]/.test(word) ? word : pick(...Array<string>(9).fill(word), `"${word}"`));
  const head = indent + [name, ...quoted].join(pick(" ", " ", " ", "  ", "\t"));
  const end = () => pick("", "", "", "", "", " ", " # a { comment", "#touching", "\n", "\n# forward . 127.0.0.99");
  const isCluster = name === "kubernetes";
  if (block.length === 0 && (isCluster || pick(true, true, true, name !== "cache"))) {
    return `${head}${isCluster ? "@API_BLOCK@" : ""}${end()}\n`;
  }
  // CoreDNS takes the closing brace for an argument, which only these options ignore.
  if (block.length === 1 && /^(policy|max_concurrent) /.test(block[0]?.words ?? "") && pick(true, false)) {
    return `${head} { ${block[0]?.words} }\n`;
  }
  const inner = block.map((each) => write(pick, each, indent + indent)).join("");
  return `${head} {${isCluster ? "@API@" : ""}${end()}\n${inner}${indent}}${end()}\n`;
}

export function generateScenario(seed: number): Scenario {
  const pick = chooser(seed);
  const isSlow = seed % 25 === 0;
  const flaw = isSlow ? null : pick<Scenario["flaw"]>(
    ...Array<null>(15).fill(null),
    "invalid",
    "invalid",
    "invalid",
    "unsupported",
    "tolerated",
  );
  const flawed = flaw === null ? "" : `${pick(...flaws[flaw])}\n`;
  // CoreDNS 1.8.4 never matches a key that has capital letters, so none is drawn.
  const stubKeys = isSlow ? [] : [
    pick(
      "",
      "corp.example@PORT@",
      "dns://corp.example.@PORT@",
      "corp.example, old.example",
      "corp.example,\n10.0.0.0/8",
    ),
    pick("", "", "lab.corp.example", "example.org@PORT@ 192.0.2.0/24@PORT@", "192.0.0.0/22"),
  ].filter((keys) => keys !== "");
  const mainKeys = isSlow || flaw !== null
    ? ".@PORT@"
    : pick(".@PORT@", ".@PORT@", ".", "dns://.@PORT@", "cluster.local in-addr.arpa");
  const indent = pick("    ", "  ", "\t", "");
  const blocks = [mainKeys, ...stubKeys].map((keys, i) => {
    const nodes = shuffled(pick, directivesOf(pick, i === 0, isSlow))
      .filter(({ words }) => i > 0 || words.split(" ")[0] !== flawed.split(/\s/)[0]);
    const body = nodes.map((node) => write(pick, node, indent)).join("");
    const text = `${keys}${pick(" ", " ", " ", " ", "\n")}{\n${body}${i === 0 ? flawed : ""}}${pick("\n", "\n\n")}`;
    return { keys, nodes, text };
  });
  const text = pick("", "", "# The cluster's DNS\n", "\n", "\ufeff") +
    shuffled(pick, blocks.map(({ text }) => text)).join("");
  return {
    corefile: pick(text, text, text.trimEnd(), text.replaceAll("\n", "\r\n")),
    blocks: flaw === "invalid" ? [earlierBlock] : blocks,
    flaw,
    isReloaded: pick(true, false, false, false),
    isSlow,
    // Responses cannot be compared if only one server accepts the file.
    queries: isSlow ? slowQueries : flaw === null || flaw === "invalid" ? generateQueries(pick) : [],
  };
}
