/** Two Dockerfiles for each flag, mount option and directive, which differ in that setting alone. */
import { downloadsOrigin } from "./context.ts";

export interface Probe {
  readonly without: string;
  readonly with: string;
  /** The note or the refusal that the setting causes. Without one, the setting must change the image. */
  readonly says?: RegExp;
}

/** @param text a Dockerfile, or the instructions after its FROM, in which `§` marks the setting's place */
function probe(text: string, setting: string, says?: RegExp): Probe {
  const file = text.includes("FROM") ? text : `FROM base:1\n${text}`;
  return { without: file.replace("§", ""), with: file.replace("§", setting), ...says && { says } };
}

const noEffect = /note: .*has no effect/;
const look =
  "(stat -c '%n %a %u:%g' /m* /m*/* /run/secrets/*; touch /m/new && echo writable; echo $T) >/tmp/seen 2>&1; true";

function mount(options: string, setting: string, says?: RegExp): Probe {
  return probe(`RUN --mount=${options}§ ${look}`, `,${setting}`, says);
}

function copyProbes(keyword: string): Record<string, Probe> {
  const text = `${keyword} § src /to`;
  return {
    [`${keyword} --chown`]: probe(text, "--chown=app"),
    [`${keyword} --chmod`]: probe(text, "--chmod=700"),
    [`${keyword} --exclude`]: probe(text, "--exclude=lib"),
    [`${keyword} --link`]: probe(text, "--link", noEffect),
  };
}

const bind = "source=conf,target=/m";
const cache = (setting: string, says?: RegExp) => mount("type=cache,target=/m", setting, says);
const secret = "type=secret,id=token";
const tmpfs = "type=tmpfs,target=/m";
const health = (setting: string) => probe("HEALTHCHECK § CMD true", setting);

export const probes: Readonly<Record<string, Probe>> = {
  "FROM --platform": probe("FROM § base:1", "--platform=linux/s390x", /this machine builds for/),
  "RUN --mount": probe(`RUN § ${look}`, `--mount=${bind}`),
  "RUN --network": probe("RUN § readlink /proc/self/ns/net >/tmp/seen", "--network=none"),
  "RUN --security": probe("RUN § true", "--security=insecure", /is not supported/),
  "RUN --device": probe("RUN § true", "--device=example.com/gpu", /is not supported/),
  ...copyProbes("COPY"),
  "COPY --from": probe("COPY § / /to", "--from=base:1"),
  "COPY --parents": probe("COPY § src /to", "--parents"),
  ...copyProbes("ADD"),
  "ADD --checksum": probe(`ADD § ${downloadsOrigin}/file /`, `--checksum=sha256:${"0".repeat(64)}`, /has the checksum/),
  "ADD --unpack": probe("ADD § app.tar /", "--unpack=false"),
  "ADD --keep-git-dir": probe("ADD § src /to", "--keep-git-dir", /is not supported/),
  "HEALTHCHECK --interval": health("--interval=1s"),
  "HEALTHCHECK --timeout": health("--timeout=1s"),
  "HEALTHCHECK --start-period": health("--start-period=1s"),
  "HEALTHCHECK --start-interval": health("--start-interval=1s"),
  "HEALTHCHECK --retries": health("--retries=1"),
  "bind target": mount(bind, "target=/moved"),
  "bind source": mount(bind, "source=src"),
  "bind from": mount("target=/m", "from=base:1"),
  "bind ro": mount(bind, "ro=false"),
  "bind rw": mount(bind, "rw"),
  "bind id": mount(bind, "id=x", noEffect),
  "cache target": cache("target=/moved"),
  "cache id": probe(
    `RUN --mount=type=cache,id=a,target=/m touch /m/a\nRUN --mount=type=cache,target=/m§ ${look}`,
    ",id=a",
  ),
  "cache sharing": cache("sharing=locked", /lock: cache-/),
  "cache ro": cache("ro"),
  "cache rw": cache("rw=false"),
  "cache mode": cache("mode=0700"),
  "cache uid": cache("uid=7"),
  "cache gid": cache("gid=7"),
  "secret target": mount(secret, "target=/m"),
  "secret id": mount(secret, "id=absent"),
  "secret source": mount("type=secret,target=/m", "source=token"),
  "secret env": mount(secret, "env=T"),
  "secret required": mount("type=secret,id=absent", "required", /is required/),
  "secret mode": mount(secret, "mode=0444"),
  "secret uid": mount(secret, "uid=7"),
  "secret gid": mount(secret, "gid=7"),
  "secret ro": mount(secret, "ro", noEffect),
  "secret rw": mount(secret, "rw", noEffect),
  "tmpfs target": mount(tmpfs, "target=/moved"),
  "tmpfs ro": mount(tmpfs, "ro"),
  "tmpfs rw": mount(tmpfs, "rw=false"),
  "tmpfs size": mount(tmpfs, "size=1m", noEffect),
  "tmpfs id": mount(tmpfs, "id=x", noEffect),
  "tmpfs source": mount(tmpfs, "source=x", noEffect),
  "# escape": probe("§\nFROM scratch\nLABEL a=\\b", "# escape=`"),
  "# syntax": probe("§\nFROM scratch", "# syntax=example.com/other", noEffect),
  "# check": probe("§\nFROM scratch", "# check=error=true", noEffect),
};
