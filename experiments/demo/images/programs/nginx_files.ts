/** The files of the modelled nginx image. They have the effect of the real ones, in Sauropod's own words. */
export const nginxFiles: Readonly<Record<string, string>> = {
  "/docker-entrypoint.sh": '#!/bin/sh\nexec "$@"\n',
  "/etc/nginx/nginx.conf": `# The main configuration of the modelled image. Sites go into conf.d.
user nginx;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log notice;
events {}
http {
  include mime.types;
  default_type application/octet-stream;
  log_format main '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent '
    '"$http_referer" "$http_user_agent" "$http_x_forwarded_for"';
  access_log /var/log/nginx/access.log main;
  include /etc/nginx/conf.d/*.conf;
}
`,
  "/etc/nginx/mime.types": `types {
  text/html html htm;
  text/css css;
  text/plain txt;
  text/xml xml;
  application/javascript js;
  application/json json;
  image/svg+xml svg;
}
`,
  "/etc/nginx/conf.d/default.conf": `# The site that the modelled image serves unless this file is replaced.
server {
  listen 80;
  server_name localhost;
  root /usr/share/nginx/html;
  index index.html index.htm;
}
`,
  "/usr/share/nginx/html/index.html": `<!DOCTYPE html>
<html>
<head>
<title>Welcome to nginx!</title>
</head>
<body>
<h1>Welcome to nginx!</h1>
<p>A model of nginx serves this page from /usr/share/nginx/html.</p>
</body>
</html>
`,
  "/usr/share/nginx/html/50x.html": "<!DOCTYPE html>\n<h1>The server could not answer.</h1>\n",
};
