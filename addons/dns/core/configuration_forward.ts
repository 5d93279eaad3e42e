import * as limits from "../limits.ts";
import { addressBytes } from "./addresses.ts";
import { CorefileError, type Directive } from "./corefile.ts";
import { readDuration, readNumber, readZone } from "./directive_values.ts";
import type { ForwardSettings, ForwardTarget } from "./settings.ts";

/** Parses `forward FROM TO... { OPTIONS }`. */
export function parseForwardDirective({ args, block, line }: Directive): ForwardSettings {
  const [from, ...to] = args;
  if (from === undefined || to.length === 0) {
    throw new CorefileError(line, "forward needs a zone and where to: forward . /etc/resolv.conf");
  }
  if (to.length > limits.maxUpstreams) throw new CorefileError(line, `forward to more than ${limits.maxUpstreams}`);
  const forward = {
    zone: readZone(from, line),
    except: [] as ForwardSettings["except"],
    to: to.map((each) => readTarget(each, line)),
    policy: "random" as ForwardSettings["policy"],
    forceTcp: false,
    maxConcurrent: limits.maxForwards,
  };
  for (const option of block) {
    const [first = ""] = option.args;
    switch (option.name) {
      case "except":
        forward.except = option.args.map((zone) => readZone(zone, option.line));
        break;
      case "force_tcp":
        forward.forceTcp = true;
        break;
      case "prefer_udp": // UDP is always preferred.
        break;
      case "policy":
        if (first !== "random" && first !== "round_robin" && first !== "sequential") {
          throw new CorefileError(option.line, `policy is random, round_robin or sequential, not "${first}"`);
        }
        forward.policy = first;
        break;
      case "max_concurrent":
        forward.maxConcurrent = Math.min(readNumber(first, option, 1_000_000), limits.maxForwards);
        break;
      // These are validated but ignored: health is inferred from real queries, and connections are not reused.
      case "health_check":
      case "expire":
        readDuration({ ...option, args: option.args.slice(0, 1) });
        break;
      case "max_fails":
        readNumber(first, option, 1_000_000);
        break;
      default:
        throw new CorefileError(option.line, `forward has no "${option.name}" here`);
    }
  }
  return forward;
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
