apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Configuration and Secrets
  zh: 配置与 Secret
picture: configuration
manifests: [manifests/greeter.yaml]
parts:
  - text:
      en: Settings live outside the image, in a ConfigMap. These pods answer with its GREETING. This command changes that in the file and applies the file. Watch the answers.
      zh: 配置不放在镜像里，而是放在 ConfigMap 中。这些 Pod 用其中的 GREETING 作为响应。下面的命令会在文件中修改它并应用该文件。请观察 Pod 的响应。
    run: sed -i s/Hello/Welcome/ greeter.yaml && kubectl apply -f greeter.yaml
    for: 2s
    reason:
      en: "The ConfigMap has changed, but the answers have not: a container gets its environment variables only when it starts."
      zh: ConfigMap 变了，响应却没有变：容器只在启动时获得环境变量。
  - text:
      en: Your turn. Make both pods answer “Welcome”.
      zh: 轮到你了。让两个 Pod 都响应“Welcome”。
    until:
      - { ready: deployment/greeter, replicas: 2 }
      - { answers: deployment/greeter, port: 8080, contains: Welcome }
    hints:
      - en: New pods would read the new value.
        zh: 新的 Pod 会读到新的值。
      - en: Run `kubectl rollout restart deployment greeter`.
        zh: 运行 `kubectl rollout restart deployment greeter`。
    reason:
      en: The new pods read the ConfigMap when they started. The image is still the same.
      zh: 新的 Pod 在启动时读取了 ConfigMap，镜像并没有变。
  - text:
      en: A Secret works the same way, but is meant for passwords. See how well it hides one.
      zh: Secret 的用法相同，但用于保存密码。看看它把密码藏得有多好。
    run: kubectl get secret login -o jsonpath='{.data.PASSWORD}' | base64 -d
    reason:
      en: Base64 is an encoding, not encryption. A Secret is safer than a ConfigMap because you can allow fewer people to read it.
      zh: Base64 只是编码，不是加密。Secret 比 ConfigMap 更安全，是因为你可以只允许更少的人读取它。
