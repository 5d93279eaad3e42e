/** Builds stand-ins for the public images from this machine's Debian programs, with the public ones' paths and commands. */
import { dirname } from "node:path";
import { run, succeeded, type TestHome } from "../../e2e/harness.ts";

export const images = { busybox: "busybox:1.36", nginx: "nginx:1.27", redis: "redis:7" } as const;

const debianPrograms = "sh bash cat ls env printenv sleep touch rm mkdir echo test true false grep tail id hostname wc";

const nginxConfiguration = `user nobody nogroup;
error_log stderr notice;
pid /run/nginx.pid;
events {}
http {
  types { text/html html; }
  access_log /dev/stdout;
  include /etc/nginx/conf.d/*.conf;
}
`;

/** The public images pass their arguments to a script, which runs them as a command. */
function entryPoint(prefix = ""): string {
  return `#!/bin/sh\n${prefix}\nexec "$@"\n`;
}

interface Recipe {
  readonly programs: string;
  readonly files: Readonly<Record<string, string>>;
  readonly instructions: string;
}

const recipes: Readonly<Record<string, Recipe>> = {
  [images.busybox]: {
    programs: "busybox",
    files: { "/var/www/.keep": "" },
    instructions: `RUN ["/usr/bin/busybox", "--install", "-s", "/usr/bin"]\nCMD ["sh"]`,
  },
  [images.nginx]: {
    programs: `${debianPrograms} nginx curl`,
    files: {
      "/docker-entrypoint.sh": entryPoint(),
      "/etc/nginx/nginx.conf": nginxConfiguration,
      "/etc/nginx/conf.d/default.conf": "server { listen 80; location / { root /usr/share/nginx/html; } }\n",
      "/usr/share/nginx/html/index.html": "<title>Welcome to nginx!</title>\n",
      "/var/lib/nginx/.keep": "",
      "/run/.keep": "",
    },
    instructions: `STOPSIGNAL SIGQUIT\nENTRYPOINT ["/docker-entrypoint.sh"]\nCMD ["nginx", "-g", "daemon off;"]`,
  },
  [images.redis]: {
    programs: `${debianPrograms} redis-server redis-cli`,
    files: {
      "/docker-entrypoint.sh": entryPoint(`case $1 in -*) set -- redis-server "$@" ;; esac
# The public image is compiled without the protected mode.
if [ "$1" = redis-server ]; then set -- "$@" --protected-mode no; fi`),
    },
    instructions: `WORKDIR /data\nENTRYPOINT ["/docker-entrypoint.sh"]\nCMD ["redis-server"]`,
  },
};

const commonFiles = {
  "/etc/passwd": "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n",
  "/etc/group": "root:x:0:\nnogroup:x:65534:\n",
  "/tmp/.keep": "",
};

const copyPrograms = `mkdir -p usr/bin; ln -s usr/bin bin; chmod 1777 tmp
for name; do
  path=$(PATH=/usr/sbin:/usr/bin type -P "$name")
  cp -L "$path" usr/bin/
  ldd "$path" | grep -o '/[^ ]*' | xargs -r cp -L --parents -t .
done`;

export async function buildImages(home: TestHome): Promise<void> {
  for (const [index, [name, { programs, files, instructions }]] of Object.entries(recipes).entries()) {
    const context = `${home.home}/image-${index}`;
    const root = `${context}/root`;
    for (const [path, text] of Object.entries({ ...commonFiles, ...files })) {
      await Deno.mkdir(dirname(root + path), { recursive: true });
      await Deno.writeTextFile(root + path, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
    }
    succeeded(await run("bash", ["-ec", `cd "$0"; ${copyPrograms}`, root, ...programs.split(" ")]));
    await Deno.writeTextFile(`${context}/Dockerfile`, `FROM scratch\nCOPY root /\n${instructions}\n`);
    await home.clusterOk("image", "build", context, "-t", name);
  }
}
