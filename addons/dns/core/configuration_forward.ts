import * as limits from "../limits.ts";
import { addressBytes } from "./addresses.ts";
import { CorefileError, type Directive } from "./corefile.ts";
import { readChoice, readDuration, readNumber, readZone, readZones } from "./directive_values.ts";
import { type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import type { ForwardSettings, ForwardTarget } from "./settings.ts";

const noHealthChecks = "a server's health is inferred from real queries";

export const forwardOptions: Keywords<Mutable<ForwardSettings>> = {
  except: {
    maxArgs: Infinity,
    read: (forward, { args, line }) => forward.except = [...forward.except, ...readZones(args, line, [])],
  },
  force_tcp: { maxArgs: 0, read: (forward) => forward.forceTcp = true },
  policy: {
    maxArgs: 1,
    read(forward, option) {
      forward.policy = readChoice(option.args[0], option, ["random", "round_robin", "sequential"]);
    },
  },
  max_concurrent: {
    maxArgs: 1,
    read(forward, option, reading) {
      const wanted = readNumber(option.args[0], option) || Infinity;
      forward.maxConcurrent = Math.min(wanted, limits.maxForwards);
      if (wanted > limits.maxForwards) reading.ignore(option.line, option.name, `the most is ${limits.maxForwards}`);
    },
  },
  prefer_udp: { maxArgs: Infinity, ignored: "UDP is always tried first", read() {} },
  health_check: { maxArgs: Infinity, ignored: noHealthChecks, read: (_, option) => readDuration(option) },
  max_fails: { maxArgs: Infinity, ignored: noHealthChecks, read: (_, option) => readNumber(option.args[0], option) },
  expire: { maxArgs: Infinity, ignored: "connections are not reused", read: (_, option) => readDuration(option) },
};

/** Parses `forward FROM TO... { OPTIONS }`. */
export function parseForwardDirective(given: Directive, reading: Reading): ForwardSettings {
  const { args: [from, ...to], line } = given;
  if (from === undefined || to.length === 0) {
    throw new CorefileError(line, "forward needs a zone and where to: forward . /etc/resolv.conf");
  }
  if (to.length > limits.maxUpstreams) throw new CorefileError(line, `forward to more than ${limits.maxUpstreams}`);
  const [zone = [], ...more] = readZone(from, line);
  if (more.length > 0) reading.ignore(line, from, "as in CoreDNS, only its first reverse zone is forwarded");
  return readKeywords(given, forwardOptions, {
    zone,
    except: [],
    to: to.map((each) => readTarget(each, line)),
    policy: "random",
    forceTcp: false,
    maxConcurrent: limits.maxForwards,
  }, reading);
}

/** Parses an upstream: an IP address with an optional port, or the path of a resolv.conf. */
function readTarget(text: string, line: number): ForwardTarget {
  if (text.startsWith("/")) return { kind: "file", path: text };
  const plain = text.replace(/^dns:\/\//, "");
  const [, bracketed, dotted, port = "53"] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d+))?$/.exec(plain) ?? [];
  const host = bracketed ?? dotted ?? plain;
  if (addressBytes(host) !== null && Number(port) > 0 && Number(port) < 65_536) {
    return { kind: "server", host, port: Number(port) };
  }
  throw new CorefileError(line, `"${text}" is no server: write an IP address, or /etc/resolv.conf`);
}
