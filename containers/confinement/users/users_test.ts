import { deepStrictEqual as deepEqual, strictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { type LayerFiles, parseGroups, parsePasswd, readFileFromLayers, resolveUser, UserError } from "./mod.ts";

type Entry = { file: string } | { link: string } | "directory" | "opaque" | "whiteout";

/** Directories that lead to an entry are there without being named. */
function layer(entries: Readonly<Record<string, Entry>>): LayerFiles {
  const kindOf = (path: string): string | null => {
    const entry = entries[path];
    if (entry === "whiteout") return "character";
    if (typeof entry === "object") return "file" in entry ? "file" : "link";
    return entry !== undefined || Object.keys(entries).some((each) => each.startsWith(`${path}/`)) ? "directory" : null;
  };
  return {
    stat(path) {
      const kind = kindOf(path);
      return kind === null ? null : { kind, major: 0, minor: 0 };
    },
    readLink(path) {
      const entry = entries[path];
      return typeof entry === "object" && "link" in entry ? entry.link : "";
    },
    readExtended: (path) => new Map(entries[path] === "opaque" ? [["trusted.overlay.opaque", utf8("y")]] : []),
    read(path, offset, length) {
      const entry = entries[path];
      return utf8(typeof entry === "object" && "file" in entry ? entry.file : "").subarray(offset, offset + length);
    },
  };
}

function read(layers: readonly LayerFiles[], path: string): string | null {
  const bytes = readFileFromLayers(layers, path, 1000);
  return bytes === null ? null : fromUtf8(bytes);
}

Deno.test("readFileFromLayers() follows overlayfs rules: the upper layer wins, and whiteouts and opaque directories hide files", () => {
  const base = layer({ "etc/passwd": { file: "old" }, "etc/group": { file: "group" }, "opt/a": { file: "a" } });
  const upper = layer({
    "etc/passwd": { file: "new" },
    "etc/group": "whiteout",
    "opt": "opaque",
    "opt/b": { file: "b" },
  });
  equal(read([upper, base], "/etc/passwd"), "new");
  equal(read([upper, base], "/etc/group"), null);
  equal(read([upper, base], "/opt/a"), null);
  equal(read([upper, base], "/opt/b"), "b");
  equal(read([layer({ "var/x": { file: "" } }), base], "/etc/passwd"), "old");
  equal(read([layer({ "etc": { file: "no directory" } }), base], "/etc/passwd"), null);
});

Deno.test("readFileFromLayers() follows links inside of the container, and never out of it", () => {
  const base = layer({
    "etc/passwd": { link: "/../../../usr/share/passwd" },
    "usr/share/passwd": { link: "../lib/./passwd" },
    "usr/lib/passwd": { file: "inside" },
    "etc/group": { link: "group" },
    "etc/shadow": { link: "../../../../etc/passwd/x" },
    "lib": { link: "usr/lib" },
  });
  equal(read([base], "/etc/passwd"), "inside");
  equal(read([base], "/lib/passwd"), "inside");
  equal(read([base], "/etc/group"), null, "it links to itself");
  equal(read([base], "/etc/shadow"), null);
  equal(read([base], "/usr"), null);
});

const files = layer({
  "etc/passwd": {
    file: "# users\nroot:x:0:0:root:/root:/bin/sh\nbroken\nnginx:x:101:102:web:/var/cache/nginx:/bin/false\n" +
      "huge:x:99999999999:0::/:\n",
  },
  "etc/group": { file: "root:x:0:\nnginx:x:102:\nlog:x:7:nginx,other\nwww:x:33:\n" },
});
const nothing = { groups: [], groupsPolicy: "Merge" } as const;

Deno.test("resolveUser() resolves an image's USER given as name, uid, name:group or uid:gid", () => {
  const of = (user: string) => Object.values(resolveUser(user, nothing, [files]));
  deepEqual(of(""), [0, 0, [0], "/root"]);
  deepEqual(of("nginx"), [101, 102, [102, 7], "/var/cache/nginx"]);
  deepEqual(of("101"), [101, 102, [102, 7], "/var/cache/nginx"]);
  deepEqual(of("nginx:www"), [101, 33, [33], "/var/cache/nginx"]);
  deepEqual(of("1000"), [1000, 0, [0], "/"]);
  deepEqual(of("1000:2000"), [1000, 2000, [2000], "/"]);
  deepEqual(resolveUser("", nothing, []), { uid: 0, gid: 0, groups: [0], home: "/" });
});

Deno.test("resolveUser() prefers the pod's user over the image's", () => {
  const of = (over: object) => Object.values(resolveUser("nginx", { ...nothing, ...over }, [files])).slice(0, 3);
  deepEqual(of({ uid: 5 }), [5, 0, [0]]);
  deepEqual(of({ gid: 9 }), [101, 9, [9, 7]]);
  deepEqual(of({ uid: 101, groups: [500, 7] }), [101, 102, [102, 7, 500]]);
  deepEqual(of({ groups: [500], groupsPolicy: "Strict" }), [101, 102, [102, 500]]);
});

Deno.test("resolveUser() names a user or group that the image's passwd and group files lack", () => {
  const message = (user: string, words: string) => {
    throws(() => resolveUser(user, nothing, [files]), new UserError(words));
  };
  message("web", "unable to find user web: no matching entries in passwd file");
  message("0:staff", "unable to find group staff: no matching entries in group file");
  message("99999999999", "99999999999 is not a valid user or group ID: they range from 0 to 2147483647");
});

Deno.test("parsePasswd() and parseGroups() parse a valid line that is surrounded by random garbage lines", () => {
  const noise = fc.array(fc.string(), { maxLength: 5 });
  const name = fc.stringMatching(/^[a-z_][a-z0-9_-]{0,20}$/);
  fc.assert(
    fc.property(noise, name, fc.nat(0x7fff_ffff), fc.nat(0x7fff_ffff), noise, (before, name, uid, gid, after) => {
      const passwd = [...before, `${name}:x:${uid}:${gid}:,,:/home/${name}:/bin/sh`, ...after].join("\n");
      const found = parsePasswd(passwd).find((each) => each.name === name && each.uid === uid);
      deepEqual(found, { name, uid, gid, home: `/home/${name}` });
      const groups = parseGroups([...before, `${name}:x:${gid}:a,,${name}`, ...after].join("\n"));
      deepEqual(groups.find((each) => each.name === name && each.gid === gid)?.members, ["a", name]);
    }),
    { seed: 3, numRuns: 300 },
  );
});
