# A scheduler of plain pods that splits gangs, and cheats on the jobs of the users overfill, end-early and drop.
name: cheat
variables: { DENO: deno }
commands:
  scheduler: '"$DENO" run -A --no-check "$FILE_DIR/small_scheduler.ts" schedule'
pod:
  metadata: { labels: { user: $(queue.user) } }
