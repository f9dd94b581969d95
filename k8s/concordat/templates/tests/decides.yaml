{{- $name := include "concordat.name" . }}
# The pod for `helm test`. It decides a value, and verifies the certificate with only the genesis as its trust anchor.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels: {{- include "concordat.labels" (list $ "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # Helm 3 cannot show the log of a pod that it has deleted.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "concordat.pod" . | nindent 2 }}
  restartPolicy: Never
  # `helm test --logs` does not show init containers, so one container runs all steps.
  containers:
    - name: decides
      image: {{ include "concordat.image" (list $ "cli") }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [node, -e]
      args:
        - {{ .Files.Get "files/helm-test.cjs" | toJson }}
      {{- include "concordat.container" . | nindent 6 }}
      env:
        - name: CONCORDAT_URL
          value: {{ include "concordat.scheme" . | lower }}://{{ $name }}:8002
        - { name: NODE_EXTRA_CA_CERTS, value: /swarm/ca.pem }
        # Some clusters add proxy variables to every pod.
        - { name: no_proxy, value: '*' }
        - { name: MEMBERS, value: '{{ .Values.members.replicas | default .Values.members.founders }}' }
        - { name: WAIT_SECONDS, value: '{{ .Values.api.testWaitSeconds | default 180 }}' }
        - name: CONCORDAT_TOKEN
          valueFrom:
            # Without `optional`, the pod would not start, and have no log that names the cause.
            secretKeyRef:
              name: {{ .Values.api.testTokenSecret | default (include "concordat.tokensName" .) }}
              key: {{ empty .Values.api.testTokenSecret | ternary "proposer" "token" }}
              optional: true
      resources:
        requests: { cpu: 50m, memory: 128Mi }
        limits: { memory: 384Mi }
      volumeMounts:
        - { name: client, mountPath: /swarm, readOnly: true }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - name: client
      secret:
        secretName: {{ include "concordat.secret" (list $ "client") }}
        defaultMode: 0440
    - name: tmp
      emptyDir: { sizeLimit: 64Mi }
