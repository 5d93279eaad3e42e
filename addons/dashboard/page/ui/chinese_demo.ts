/** The Simplified Chinese of the lessons' page, its terminal and its faults. */
export const chineseOfDemo = {
  "Learn how Kubernetes works": "学习 Kubernetes 的工作原理",
  "Contents": "目录",
  "Course": "课程",
  "Guided tour": "导览",
  "Free practice": "自由练习",
  "Lesson": "本课",
  "Part {0} of {1}": "第 {0} 部分，共 {1} 部分",
  "Hint {0} of {1}": "提示 {0} / {1}",
  "Skip the wait": "跳过等待",
  "Continue": "继续",
  "Next lesson": "下一课",
  "Why:": "原因：",
  "The cluster is paused: press Play.": "集群已暂停，请点击“播放”。",
  "Start over": "重新开始",
  "Restart this step": "重做此步骤",
  "Erase all my work": "清除我的全部进度和文件",
  "Download my work": "下载我的记录",
  "Your work is saved in this browser. Restarting a step erases your commands in it, and your changes to its lesson's files.":
    "你的进度保存在此浏览器中。重做一个步骤会清除你在其中执行的命令，以及你对本课文件的修改。",
  "This browser's storage is full or disabled, so a reload would lose your work.":
    "浏览器的存储已满或被禁用，刷新页面会丢失你的进度。",
  "Your saved work on this step is damaged, so the step starts anew. The download has what is left.":
    "此步骤保存的进度已损坏，因此将重新开始。残留的内容可以下载。",
  "This replaces other work that was saved here. The download has both.":
    "这会替换此处保存的另一份进度。下载的记录中两份都有。",
  "This site has changed, so its clusters start anew. The download has your earlier commands.":
    "本站内容已更新，因此集群将重新开始。你之前的命令可以下载。",
  "Your work was replayed with each long pause shortened to {0} minutes.":
    "已重放你的操作，其中较长的停顿均缩短为 {0} 分钟。",
  "Closing the editor saves your changes.": "关闭编辑器即保存修改。",
  "A command may have {0} characters.": "命令最多 {0} 个字符。",
  "This pod no longer exists.": "此 Pod 已不存在。",
  "A part of this pod is not modelled, so a real one may behave differently.":
    "此 Pod 有一部分未被模拟，真实的 Pod 可能表现不同。",
  "Its node does not answer.": "它所在的节点没有响应。",
  "Events": "事件",
  "Zone": "可用区",
  "Pod IP": "Pod IP",
  "Node IP": "节点 IP",
  "Cluster IP": "集群 IP",
  "completed": "已完成",
  "running": "运行中",
  "not modelled": "未模拟",
  "{0} cores": "{0} 核",
  "answers “{0}”": "响应“{0}”",
  "at its maximum of {0}": "已达上限 {0}",
  "The way of kubectl apply": "kubectl apply 的流程",
  "you": "你",
  "accepts Deployment {0}": "接受 Deployment {0}",
  "creates {0}": "创建 {0}",
  "chooses {0}": "选择 {0}",
  "calls the container runtime": "调用容器运行时",
  "Pod: on {0}": "Pod：位于 {0}",
  "Pod: ready, {0}": "Pod：就绪，{0}",
  "etcd, the cluster's store": "etcd：集群的数据库",
  "{0} of {1} members: a majority": "{1} 个成员中有 {0} 个在线：构成多数",
  "{0} of {1} members: no majority": "{1} 个成员中有 {0} 个在线：不构成多数",
  "The load of {0} stays above its target, because its autoscaler allows at most {1} pods.":
    "{0} 的负载仍高于目标，因为它的自动扩缩器最多只允许 {1} 个 Pod。",
  "{0} does not exist.": "{0} 不存在。",
  "A part of {0} is not modelled, so it cannot count. Open its pod to see which.":
    "{0} 有一部分未被模拟，因此不能算作通过。打开它的 Pod 可以查看详情。",
  "{0} has {1} of the {2} ready pods that it needs.": "{0} 需要 {2} 个就绪的 Pod，目前有 {1} 个。",
  "The rollout of {0} is not complete.": "{0} 的更新尚未完成。",
  "The Service {0} lists no ready pod.": "Service {0} 没有列出任何就绪的 Pod。",
  "The Service {0} lists pods that do not belong to {1}.": "Service {0} 列出了不属于 {1} 的 Pod。",
  "A request to {0} gets no response.": "发往 {0} 的请求没有得到响应。",
  "A request to {0} gets the status {1}.": "发往 {0} 的请求得到状态码 {1}。",
  "The response of {0} does not contain “{1}”.": "{0} 的响应中没有“{1}”。",
  "That looks right. It must stay so for {0} s.": "看起来没问题，还需保持 {0} 秒。",
  "No new Deployment has reached {0} yet.": "还没有新的 Deployment 到达 {0}。",
  "Watch how the cluster reacts… If you have undone the cause, use Start over.":
    "请观察集群的反应… 如果你已撤销了起因，请点“重新开始”。",
  "{0} has ready pods in {1} of the {2} zones that it needs.": "{0} 需要在 {2} 个可用区有就绪的 Pod，目前只有 {1} 个。",
  "This part waits for the command exactly as it is shown.": "这一部分需要你按原样运行所示的命令。",
  "The pods of {0} must keep a readiness probe.": "{0} 的 Pod 必须保留就绪探针。",
  "An empty cluster": "空集群",
  "The command failed. If you have changed the cluster, Start over restores it.":
    "命令失败了。如果你改动过集群，“重新开始”可以将其还原。",
  "Previous part": "上一部分",
  "it does not exist": "它不存在",
  "no pod has the labels {0}": "没有 Pod 带有标签 {0}",
  "none of its pods is ready": "它的 Pod 都未就绪",
  "its pods have no port named {0}": "它的 Pod 没有名为 {0} 的端口",
  "a pod refuses connections on port {0}": "Pod 拒绝了端口 {0} 上的连接",
  "a listed pod does not answer": "列出的某个 Pod 没有响应",
  "a pod answers with the status {0}": "Pod 返回状态码 {0}",
  "error: {0}": "错误：{0}",
  "the page sends it no requests": "页面不向它发送请求",
  "its responses are not modelled": "它的响应未被模拟",
};

export const chineseRefusal =
  "（本页面没有模拟上面提到的内容，需要在真实的集群上尝试。输入 help 可查看这里支持的命令。）";

export const chineseHelp = `
常用命令（输出与真实的 kubectl 一样，是英文）：
  查看：kubectl get pods、kubectl describe pod 名称、kubectl logs 名称
  创建：kubectl apply -f 文件、kubectl create、kubectl run、kubectl expose
  修改：kubectl scale、set、label、annotate、autoscale、rollout、delete
  访问：kubectl exec 名称 -- 命令、curl 地址、kubectl proxy
  节点：kubectl drain、cordon、uncordon、taint
  故障：sauropod chaos kill worker-1 制造故障，sauropod chaos heal 恢复
可以使用管道、变量和重定向，写入的文件会出现在“清单”中。在命令后加 --help 可查看参数，上方是完整的英文列表。`;

/** The table of faults describes each in English, with these words among names and numbers. */
const faultWords: readonly (readonly [RegExp, string])[] = [
  [/ is down$/, " 已停止"],
  [/ is off$/, " 已断电"],
  [/ was killed$/, " 被终止"],
  [/ is paused$/, " 已暂停"],
  [/ is shutting down$/, " 正在关机"],
  [/ runs (.*) of the time$/, " 只有 $1 的时间在运行"],
  [/ selects nothing now;.*/, " 目前没有选中任何对象；再次选中时故障会继续生效"],
  [/all others/, "其他所有成员"],
  [/ clock /, " 时钟 "],
  [/ disk full/, " 磁盘已满"],
  [/ disk /, " 磁盘 "],
  [/ cut\b/, " 已断开"],
  [/ lost\b/, " 丢包"],
  [/(\S+) s ahead/, "超前 $1 秒"],
  [/(\S+) s behind/, "落后 $1 秒"],
  [/(\S+ %) fast/, "快 $1"],
  [/(\S+ %) slow/, "慢 $1"],
];

export function chineseFault(line: string): string {
  return faultWords.reduce((text, [english, chinese]) => text.replace(english, chinese), line);
}
