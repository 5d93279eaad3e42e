/**
 * Generates command lines. In a form, `«a¦b»` is a choice, and `«a»` is optional. A choice that starts with `!` is a
 * mistake, which is taken less often. The objects that the forms name are those of objects.ts.
 */
import type { Choices } from "./choices.ts";

const name = "«one¦two¦three¦four¦!web¦!Bad_Name¦!a b¦!»";
const image = "«--image=nginx¦--image=busybox:1.36¦--image=example.com/team/my_app:v1¦!--image=UPPER¦!»";
const command = "«-- «date¦sleep 3600¦sh -c 'echo a: b; sleep 3600'»»";
const format = "«-o «yaml¦json¦name¦jsonpath={.metadata.name}¦!xml»»";
const write = `«¦¦-o name¦--dry-run=client ${format}¦--dry-run=server¦!--dry-run¦!--dry-run=maybe¦--dry-run=none»`;
const web =
  "«deploy web¦deployment/web¦deployments.apps web¦Deployment web¦-f web.yaml¦!deploy gone¦!deplyo web¦!deploy¦!»";
const anything = `«${web}¦pod solo¦svc/web¦cm settings¦deploy,svc web¦svc --all¦deploy -l app=web¦!cm -l no=match»`;
const sources = "«--from-literal=«a=b¦url=x=y,z¦n=1¦empty=¦'s=a b'¦!novalue¦!'b d=1'»» «--from-literal=«a=c¦z=yes»» " +
  "«¦¦--from-file=«notes.txt¦key=notes.txt¦raw.bin¦marked.txt¦!=notes.txt¦!gone.txt»¦--from-env-file=app.env»";

/** These commands may change objects, so that each program runs them in a namespace of its own. */
export const changingForms = [
  `create «deployment¦deploy» ${name} ${image} «--replicas=«0¦2¦!-1¦!x»» «--port=80» ${write} ${command}`,
  `create «namespace¦ns» «fresh¦!default¦!Bad¦!» «--dry-run=client ${format}¦--dry-run=server»`,
  `create «configmap¦cm» ${name} ${sources} ${write}`,
  `create secret generic ${name} ${sources} «--type=example.com/own» ${write}`,
  `create «service¦svc» «clusterip «--clusterip=None»¦nodeport¦loadbalancer» ${name} «--tcp=«80¦80:8080¦80:http,81¦!x¦!70000»¦!» ${write}`,
  `create service externalname ${name} «--external-name=example.com¦!» ${write}`,
  `create job ${name} «${image} ${write} ${command}¦--from=«cronjob/nightly¦!cronjob/gone¦!deploy/web» ${write}»`,
  `create «cronjob¦cj» ${name} ${image} «--schedule='* * 30 2 *'¦!--schedule=often¦!» «--restart=Never» ${write} ${command}`,
  `create «serviceaccount¦sa» ${name} ${write} «--save-config»`,
  `create «quota¦resourcequota» ${name} «--hard=«pods=1000¦pods=100,requests.storage=1024Gi¦!pods¦!pods=x»» ${write}`,
  `create «ingress¦ing» ${name} «--rule=«a.example/=web:80¦'/api*=web:http'¦a.example/x=web:80,tls=key¦a.example/=web:80,tls¦!web»¦!» «--rule=a.example/b=b:81» «--class=nginx» «--annotation=a=b» «--default-backend=web:80» ${write}`,
  `«create¦apply¦apply¦replace» «-f «web.yaml¦edited.yaml¦extra.yaml¦- <input.yaml¦!typo.yaml¦!gone.yaml»¦!» «¦¦-o name¦--dry-run=client¦--dry-run=server»`,
  `«create¦apply» -f «extra.yaml¦- <input.yaml» --dry-run=client ${format}`,
  `create secret docker-registry ${name} --docker-username=u «--docker-password=p¦!» «--docker-server=example.com» «--docker-email=u@example.com» ${write}`,
  `create «role ${name} ${write}¦clusterrole one --dry-run=client ${format}» «--verb=«get,list,get¦get --verb='*'¦!read»¦!» «--resource=«po¦deploy,pods/log,svc¦jobs.batch¦'*'¦'*.apps'¦!pdos»¦!» «--resource-name=a»`,
  `create «rolebinding ${name} ${write} «--role=reader¦--clusterrole=view¦!»¦clusterrolebinding one --dry-run=client ${format} «--clusterrole=view¦!»» «--user=b --user=a» «--group=g» «--serviceaccount=«default:robot¦!robot»»`,
  "delete «cm¦secret» --field-selector=metadata.name=«one¦two» «-A --dry-run=client -l no=match»",
  "«set image deploy/web server=nginx:1.26¦apply -f edited.yaml¦create -f extra.yaml» --record «-o name»",
  "replace --force -f extra.yaml",
  `run ${name} ${image} «--restart=«Never¦OnFailure¦!never»» «--env=«A=b¦A=b,c=d¦A=¦!A»» «--labels=«a=b¦a=b,c=d¦!a»» «--port=«80¦!x» «--expose»¦¦!--expose¦!--rm¦!-t» «--command» «--image-pull-policy=«Always¦!often»» ${write} ${command}`,
  `expose «${web}¦pod solo¦svc web¦!cm settings» «--name=«one¦two¦three¦four»¦!» «--port=«80¦!x»» «--target-port=«8080¦http»» «--type=«NodePort¦ClusterIP¦!nodeport»» «¦¦--protocol=UDP¦--selector=a=b¦--labels=c=d¦--cluster-ip=None» ${write}`,
  `«label¦annotate» ${anything} «tier=a¦tier=b¦tier-¦tier=a x=y¦x= tier-¦!'tier=a b'¦!tier=a tier-¦!=a¦!» «--overwrite» ${write}`,
  `set image ${web} «server=nginx:1.27¦'*=nginx:1.28'¦!other=nginx¦!» ${write}`,
  `set env ${web} «A=b¦A=c B=¦A-¦-e C=d¦--from=configmap/settings «--prefix=MY_» --keys=number¦--from=secret/key¦!» «¦¦-c server¦!-c other» ${write}`,
  `set resources ${web} «--limits=cpu=0.2,memory=512Mi¦--requests=cpu=10m¦!--limits=cpu¦!» «¦-c server¦!-c other» ${write}`,
  `autoscale «${web}¦!svc web» «--name=«one¦two¦three»» «--max=5¦!» «--min=«1¦!9»» «--cpu-percent=80¦--cpu=«50%¦500m»¦--memory=«70%¦1Gi»¦» ${write}`,
  `scale ${web} «--replicas=«1¦2»¦!» «¦¦--dry-run=client¦-o name»`,
  `rollout «pause¦resume¦resume» «${web}¦!svc/web»`,
  `patch ${web} «-p '{"spec":{"minReadySeconds":«0¦1¦!-1»}}' «--type=«merge¦!other»»¦-p 'metadata: {labels: {a: b}}'¦--type=json -p '[{"op":"add","path":"/spec/replicas","value":2}]'¦!» ${write}`,
  "delete «cm¦svc¦deploy¦secret» «one¦two three» «--ignore-not-found» «--now» «¦--dry-run=client¦--dry-run=server¦-o name»",
];

const kind = "«pods¦po¦deploy¦rs¦svc¦cm¦secrets¦nodes¦jobs¦cj¦pvc¦sa¦deploy,svc¦all¦!pdos»";
const path = "«.metadata.name¦.metadata.labels¦.metadata.labels.app¦.spec.replicas¦.spec.ports¦.absent¦.absent.too»";
const containerPath =
  `.spec.containers«[*]¦[0]¦[]¦[-1]¦[0:1]¦[?(@.name=="server")]¦![7]»«.image¦.ports¦['name']¦.ports[*].containerPort»`;

/** Both programs run these commands on the same objects. */
export const readingForms = [
  `get ${kind} «-o wide» «--show-labels» «-L «app¦app,kubernetes.io/os»» «--no-headers» «-l «app=web¦'app notin (web)'»» «--show-kind»`,
  "get «pods¦svc¦cm¦deploy» --sort-by=«.metadata.name¦{.metadata.uid}¦metadata.uid¦!.absent» «-o «name¦wide»»",
  `get ${anything} «-o «yaml¦json¦name¦!xml¦!jsonpath¦!go-template¦!custom-columns»» «--ignore-not-found»`,
  `get ${kind} -o jsonpath='«{.items[*]${path}}¦{range .items[*]}{${path}}{"\\t"}x{"\\n"}{end}¦{.items[0].kind}¦!{.items»'`,
  `get pod solo -o jsonpath='«{${containerPath}}¦{.spec..image}¦a {$.kind} b¦.kind»'`,
  `get ${kind} «-o go-template=¦--template=¦-o go-template --template »'«{{len .items}}¦{{range .items}}«{{${path}}}¦{{if ${path}}}y{{else}}n{{end}}¦{{with ${path}}}{{.}}{{end}}¦{{range $k, $v := .metadata.labels}}{{$k}}={{$v}} {{end}}¦{{printf "%s %v" .kind .metadata.name}}¦{{if eq .metadata.name "web"}} {{- $.kind -}} {{end}}»{{"\\n"}}{{end}}»'`,
  `get «svc/web -o go-template='{{(index .spec.ports «0¦!5»).port}}'¦secret key --template='{{.data.password «| base64decode»}}'»`,
  `get ${kind} -o custom-columns='NAME:«.»metadata.name,«X:${path}¦IMAGE:.spec.containers[*].image¦!X»' «--no-headers»`,
  `describe «${anything}¦pod we¦!pod gone» «--show-events=false»`,
  "«label¦annotate» «pod solo¦deploy/web» --list",
  "set env «deploy/web¦pod/solo» --list",
  `rollout history ${web} «--revision=«1¦!99»»`,
  "wait «deploy/web¦deploy --all¦!deploy/gone¦!pod -l no=match» «--for=«condition=available¦condition=Available=false¦jsonpath={.kind}=Deployment¦jsonpath={.spec}¦create¦delete¦!ready»¦!» --timeout=500ms",
  "events «--for=«deploy/web¦pod/solo¦pod/gone»» «--types=«Warning¦normal¦!odd»» «--no-headers»",
  "api-resources «--namespaced=«true¦false»» «--api-group=apps» «-o «name¦wide»» «--no-headers»",
  "«api-versions¦top nodes¦cluster-info¦config «view¦current-context¦get-contexts»»",
  "«gte¦descibe¦aply¦log¦lable¦xyzzy¦rollout stat¦set imag¦create pod» «pods»",
  "logs «gone¦solo -c gone¦deploy/gone¦cm/settings¦-l no=match¦solo -l a=b¦solo --tail=x¦solo a b¦solo a -c b¦solo -c server --all-containers¦»",
  "auth can-i «get¦list¦delete¦'*'» «po¦deploy/web¦pods --subresource=log¦nodes¦sc¦'*'¦!pdos¦!» «--as=«reader¦stranger»» «-A»",
  "get «pods¦secrets¦deploy web» --as=«reader¦stranger»",
  "explain «po«.spec«.containers«.livenessProbe¦.resources.limits¦.name¦»»¦.metadata¦!.absent»¦deploy«.spec»¦svc.spec.ports¦cj¦!¦!po svc» «--recursive»",
  "cp «a¦a b¦a:b c:d¦gone.txt solo:/tmp¦gone:/a b¦a/b/c:d e¦solo: a»",
  "«get pods¦run p¦create pod p¦create deploy d¦logs solo¦expose deploy web¦rollout undo deploy/web» «--replica=2¦--imgae x¦-z¦-zone=a¦--all-namespace¦--to=1»",
  "«run p «--replicas=2¦-image=nginx¦--requests=cpu=1»¦create deploy d --record» --image=nginx",
  "«apply¦create» -f lower.yaml",
  "exec «gone -- ls¦solo¦solo ls¦solo -c gone -- ls¦cm/settings -- ls¦»",
];

/** Every seed describes its generated objects of each of these kinds. */
export const describedKinds =
  "pod deploy rs svc node cm secret job cj ns pvc pv hpa quota limits sa ep ing sts ds netpol pdb sc role rolebinding clusterrole/edit clusterrole/cluster-admin clusterrolebinding/cluster-admin"
    .split(" ");

const longFlags: Readonly<Record<string, string>> = { o: "output", f: "filename", l: "selector" };

export function generateLine(form: string, choices: Choices): string {
  let line = form;
  while (line.includes("«")) {
    line = line.replace(/«([^«»]*)»/g, (_, inner: string) => {
      const options = inner.includes("¦") ? inner.split("¦") : [inner, ""];
      const allowed = choices.chance(0.3) ? options : options.filter((each) => !each.startsWith("!"));
      return choices.one(allowed).replace(/^!/, "");
    });
  }
  return line
    .replace(
      / -([ofl]) /g,
      (typed, short: string) => choices.one([typed, ` -${short}`, ` -${short}=`, ` --${longFlags[short]}=`]),
    )
    .replace(
      / --(image|port|replicas|name|type|for|max)=/g,
      (typed, flag: string) => choices.one([typed, ` --${flag} `]),
    )
    .replace(/ +/g, " ").trim();
}
