const contentTypes: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  json: "application/json",
  css: "text/css; charset=utf-8",
  svg: "image/svg+xml",
};

export function contentTypeOf(fileName: string): string | undefined {
  return contentTypes[fileName.slice(fileName.lastIndexOf(".") + 1)];
}
