{{- if .Values.identities.provision }}
{{- $api := include "concordat.name" . }}
{{- $operators := int (include "concordat.operators" .) }}
{{- if gt (int .Values.identities.operatorThreshold) $operators }}
{{- fail (printf "identities.operatorThreshold is %d, but identities.operators is %d: lower the threshold, or add operators" (int .Values.identities.operatorThreshold) $operators) }}
{{- end }}
{{- $founders := int .Values.members.founders }}
{{- $total := int (.Values.members.settings.TOTAL_NODES | default $founders) }}
{{- if ne $total $founders }}
{{- fail (printf "members.settings.TOTAL_NODES is %d, but members.founders is %d: set both to the number of members in the genesis" $total $founders) }}
{{- end }}
{{- $faults := int .Values.members.settings.BYZANTINE_THRESHOLD }}
{{- if ge (int (mul 3 $faults)) $founders }}
{{- fail (printf "members.settings.BYZANTINE_THRESHOLD is %d, but members.founders is %d: a new swarm needs members.founders=%d" $faults $founders (add1 (mul 3 $faults))) }}
{{- end }}
{{- $servers := list }}
{{- if not .Values.nats.externalUrl }}
{{- range $index := until (int .Values.nats.servers) }}
{{- $servers = append $servers (printf "%s-nats-%d" $api $index) }}
{{- end }}
{{- end }}
{{- $secrets := list }}
{{- range include "concordat.identities" . | fromYamlArray }}
{{- $secrets = append $secrets (include "concordat.secret" (list $ .)) }}
{{- end }}
{{ include "concordat.secretsJob" (list $ "provision" "pre-install" $secrets) }}
      initContainers:
        - name: provision
          image: {{ include "concordat.image" (list $ "cli") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - setup
            - provision
            - --out=/swarm/identities
            - --swarm={{ .Values.swarm }}
            - --nodes={{ .Values.members.founders }}
            - --operators={{ $operators }}
            {{- with .Values.identities.operatorThreshold }}
            - --operator-threshold={{ . }}
            {{- end }}
            - --nats-store=/data
            - --kubernetes={{ $api }}.{{ .Release.Namespace }}
            {{- if not .Values.api.tls }}
            - --plain-http
            {{- end }}
            {{- with .Values.nats.externalUrl }}
            - {{ printf "--nats=%s" . | quote }}
            {{- if eq (toString ($.Values.members.settings).NATS_TLS_CA_FILE) "" }}
            - --nats-public-ca
            {{- end }}
            {{- end }}
            {{- if .Values.identities.snapshotVolume }}
            - --from-snapshot=/snapshot/predecessor.snapshot
            {{- end }}
            {{- with .Values.nats.jetstreamDomain }}
            - --jetstream-domain={{ . }}
            {{- end }}
            {{- range $servers }}
            - --nats-server={{ . }}
            {{- end }}
            {{- range compact (list $api (printf "%s.%s" $api .Release.Namespace) (printf "%s.%s.svc" $api .Release.Namespace) .Values.api.ingress.host) }}
            - --host={{ . }}
            {{- end }}
            {{- range .Values.identities.options }}
            - {{ . | quote }}
            {{- end }}
          {{- include "concordat.provisioning" . | nindent 10 }}
      containers:
        - name: store
          image: {{ include "concordat.image" (list $ "cli") }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [setup, secrets, create, --from=/swarm/identities, --prefix={{ include "concordat.secretPrefix" . }}]
          # Some clusters add proxy variables to every pod.
          env: [{ name: no_proxy, value: '*' }]
          {{- include "concordat.provisioning" . | nindent 10 }}
      volumes:
        - name: swarm
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
        - name: tmp
          emptyDir: { sizeLimit: 64Mi }
        {{- if .Values.identities.snapshotVolume }}
        - {{ merge (dict "name" "snapshot") .Values.identities.snapshotVolume | toJson }}
        {{- end }}
{{- end }}
