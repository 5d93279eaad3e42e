# The guestbook on images that people know: Redis keeps the entries, Node serves the page.
# Needs isolated containers: sauropod up --runtime container
#
#   kubectl apply -f examples/guestbook-redis.yaml
#   kubectl rollout status deploy/guestbook
#   kubectl port-forward svc/guestbook 8080:80        # then open http://localhost:8080
#
# The frontends write to redis-leader and read from redis-follower; each finds the other by its Service's name.
apiVersion: v1
kind: Service
metadata: { name: redis-leader }
spec:
  selector: { app: redis, role: leader }
  ports: [{ port: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis-follower }
spec:
  selector: { app: redis, role: follower }
  ports: [{ port: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: guestbook }
spec:
  selector: { app: guestbook }
  ports: [{ port: 80, targetPort: http }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: redis-leader }
spec:
  strategy: { type: Recreate } # two at once would each take half of the entries
  selector:
    matchLabels: { app: redis, role: leader }
  template:
    metadata:
      labels: { app: redis, role: leader }
    spec:
      containers:
        - name: redis
          image: redis:7.4
          args: [--appendonly, "yes"]
          ports: [{ containerPort: 6379 }]
          volumeMounts: [{ name: data, mountPath: /data }]
          readinessProbe:
            exec: { command: [redis-cli, ping] }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 32Mi }
      volumes:
        - name: data # outlives the container, and ends with the pod
          emptyDir: {}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: redis-follower }
spec:
  replicas: 2
  selector:
    matchLabels: { app: redis, role: follower }
  template:
    metadata:
      labels: { app: redis, role: follower }
    spec:
      containers:
        - name: redis
          image: redis:7.4
          args: [--replicaof, redis-leader, "6379"]
          ports: [{ containerPort: 6379 }]
          readinessProbe: # once it has copied what the leader has
            exec: { command: [sh, -c, "redis-cli info replication | grep -q master_link_status:up"] }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 32Mi }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: guestbook }
data:
  server.ts: |
    import { createServer } from "node:http";
    import { connect } from "node:net";
    import { hostname } from "node:os";
    import { text } from "node:stream/consumers";

    /** Asks Redis one thing, and reads the texts of its answer. */
    async function redis(host: string, ...words: string[]): Promise<string[]> {
      const command = (words: string[]) => `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join("")}`;
      const socket = connect(6379, host);
      socket.write(command(words) + command(["QUIT"]));
      const answer = Buffer.concat(await socket.toArray());
      if (answer[0] === "-".charCodeAt(0)) throw new Error(answer.toString());
      const texts: string[] = [];
      for (let at = answer.indexOf("$"); at >= 0; at = answer.indexOf("$", at)) {
        const start = answer.indexOf("\n", at) + 1;
        const end = start + Number(answer.subarray(at + 1, start));
        texts.push(answer.subarray(start, end).toString());
        at = end;
      }
      return texts;
    }

    const escaped = (word: string) => word.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

    createServer(async (request, response) => {
      try {
        if (request.method === "POST") {
          const entry = new URLSearchParams(await text(request)).get("entry") ?? "";
          if (entry !== "") await redis("redis-leader", "RPUSH", "guestbook", entry.slice(0, 500));
          return response.writeHead(303, { location: "/" }).end();
        }
        const entries = await redis("redis-follower", "LRANGE", "guestbook", "-50", "-1");
        response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end(`<!doctype html>
          <title>Guestbook</title>
          <h1>Guestbook</h1>
          <form method="post"><input name="entry" maxlength="500" required autofocus> <button>Sign</button></form>
          <ul>${entries.reverse().map((entry) => `<li>${escaped(entry)}`).join("")}</ul>
          <p>served by ${hostname()}`);
      } catch (error) {
        response.writeHead(503).end(`${error}\n`);
      }
    }).listen(8080);
    process.on("SIGTERM", () => process.exit(0));
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: guestbook }
spec:
  replicas: 2
  selector:
    matchLabels: { app: guestbook }
  template:
    metadata:
      labels: { app: guestbook }
    spec:
      containers:
        - name: frontend
          image: node:24-alpine
          command: [node, /app/server.ts]
          ports: [{ name: http, containerPort: 8080 }]
          volumeMounts: [{ name: app, mountPath: /app }]
          readinessProbe:
            tcpSocket: { port: http }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 64Mi }
      volumes:
        - name: app
          configMap: { name: guestbook }
