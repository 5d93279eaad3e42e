# A small HTTP server that stores numbers in SQLite. It does not start if its database is damaged.
apiVersion: v1
kind: Service
metadata: { name: sqlite }
spec:
  selector: { app: sqlite }
  ports: [{ port: 8080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: sqlite }
spec:
  selector:
    matchLabels: { app: sqlite }
  template:
    metadata:
      labels: { app: sqlite }
    spec:
      securityContext: { runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534 }
      containers:
        - name: sqlite
          image: python:3.13
          command:
            - python3
            - -c
            - |
                import http.server, os, socketserver, sqlite3
                db = sqlite3.connect("/data/db", isolation_level=None)
                db.execute("pragma journal_mode=" + os.environ["JOURNAL_MODE"])
                db.execute("pragma synchronous=" + os.environ["SYNCHRONOUS"])
                db.execute("create table if not exists writes (n int)")
                assert db.execute("pragma integrity_check").fetchone() == ("ok",), "the database is malformed"

                class Handler(http.server.BaseHTTPRequestHandler):
                    timeout = 2

                    def do_PUT(self):
                        db.execute("insert into writes values (?)", [int(self.path[1:])])
                        self.respond("")

                    def do_GET(self):
                        self.respond(" ".join(str(n) for n, in db.execute("select n from writes")))

                    def respond(self, text):
                        self.send_response_only(200)
                        self.send_header("Content-Length", len(text))
                        self.end_headers()
                        self.wfile.write(text.encode())

                socketserver.TCPServer(("", 8080), Handler).serve_forever()
          envFrom: [{ configMapRef: { name: sqlite } }]
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 1
            timeoutSeconds: 5
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { storageClassName: crash-test, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
