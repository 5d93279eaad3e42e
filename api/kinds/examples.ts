/** The examples of several kinds share these parts. */

export const selector = { matchLabels: { a: "b" } } as const;

export const template = {
  metadata: { labels: { a: "b" } },
  spec: { containers: [{ name: "c", image: "nginx" }] },
} as const;

export const jobTemplate = { ...template, spec: { ...template.spec, restartPolicy: "Never" } } as const;
