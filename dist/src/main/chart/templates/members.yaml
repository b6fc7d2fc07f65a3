{{- if get (.Values.settings | default dict) "listen-client-http-urls" }}
{{- fail "settings.listen-client-http-urls would move the probes away from the client port, so no member would become ready: remove it" }}
{{- end }}
{{- $name := .Release.Name }}
{{- $domain := include "lockstep.domain" . }}
{{- $clients := ternary "https" "http" (ne .Values.tls.client "") }}
{{- $peers := ternary "https" "http" (ne .Values.tls.peer "") }}
{{- /* Those who bootstrapped the cluster stay the same, however many members it has later. */}}
{{- $founders := include "lockstep.founders" . | int }}
{{- $cluster := list }}
{{- range until $founders }}
{{- $cluster = append $cluster (printf "%s-%d=%s://%s-%d.%s:2380" $name . $peers $name . $domain) }}
{{- end }}
{{- /* Whether a member is ready: the service has no others. BusyBox does not get along with every certificate, so TLS is left out. */}}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $serves := printf "wget -q -O /dev/null http://%s:2379/readyz" $service }}
{{- if .Values.tls.client }}{{ $serves = printf "nc %s 2379 -e true" $service }}{{ end }}
{{- /* "helm upgrade --reuse-values" has no defaults for values that an older chart lacked. */}}
{{- $user := .Values.user | default "auto" | toJson | trimAll "\"" }}
{{- if and (eq $user "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1") }}{{ $user = "platform" }}{{ end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "lockstep.labels" . | nindent 4 }}
  annotations:
    founders: "{{ $founders }}"
    {{- if not (include "lockstep.staysOpen" .) }}
    limits-clients: "true"
    {{- end }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicas }}
  # A member is ready when a majority is there, so nobody waits for the one before. Updates still go one by one.
  podManagementPolicy: Parallel
  # A member that has just started is slow until its code is compiled, so the next one is not replaced at once.
  minReadySeconds: 30
  {{- /* maxUnavailable is Kubernetes' default. But Helm can only remove what it has set, and OnDelete allows no such field. */}}
  {{- if not (include "lockstep.awaited" .) }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0, maxUnavailable: 1}}
  {{- else }}
  # On hold until the next upgrade, since a member is down. Only a pod that is deleted gets the new template.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- end }}
  selector:
    matchLabels: {{- include "lockstep.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "lockstep.labels" . | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      enableServiceLinks: false
      # Leadership is handed over and calls are finished first, which takes seconds.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        {{- if eq $user "auto" }}
        # The image names its user. The disk must be writable for that user's group.
        fsGroup: 10001
        {{- else if ne $user "platform" }}
        runAsUser: {{ $user }}
        runAsGroup: {{ $user }}
        fsGroup: {{ $user }}
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          {{- if .Values.oneMemberPerNode }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "lockstep.labels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "lockstep.labels" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "lockstep.labels" . | nindent 14 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: lockstep
          image: {{ .Values.image | default (printf "lockstep:%s" .Chart.AppVersion) | quote }}
          command:
            - sh
            - -c
            - |
              # Founders bootstrap the cluster together. Others join it, as does a founder with an empty disk if the cluster already serves.
              self=$LOCKSTEP_NAME=$LOCKSTEP_INITIAL_ADVERTISE_PEER_URLS state=existing
              case ,$LOCKSTEP_INITIAL_CLUSTER, in
                *",$self,"*)
                  if [ -e "$LOCKSTEP_DATA_DIR/raft/founding" ] || ! timeout 5 {{ $serves }} 2> /dev/null; then state=new; fi ;;
                *) export LOCKSTEP_INITIAL_CLUSTER="$LOCKSTEP_INITIAL_CLUSTER,$self" ;;
              esac
              {{- if eq $founders 1 }}
              # An only founder that has lost its disk must ask the members that came later.
              if [ $state = existing ] && [ "$LOCKSTEP_INITIAL_CLUSTER" = "$self" ]; then
                export LOCKSTEP_INITIAL_CLUSTER="$self{{ range list 1 2 }},{{ $name }}-{{ . }}={{ $peers }}://{{ $name }}-{{ . }}.{{ $domain }}:2380{{ end }}"
              fi
              {{- end }}
              exec kv node --initial-cluster-state=$state "$@"
            - kv
          args:
            {{- range $setting, $value := .Values.settings }}
            - {{ printf "--%s=%s" $setting (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- else }} []
            {{- end }}
          env:
            - {name: LOCKSTEP_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: LOCKSTEP_DATA_DIR, value: /var/lib/lockstep/data}
            - {name: LOCKSTEP_INITIAL_CLUSTER, value: "{{ join "," $cluster }}"}
            - {name: LOCKSTEP_INITIAL_CLUSTER_TOKEN, value: "{{ .Release.Namespace }}-{{ $name }}"}
            - {name: LOCKSTEP_LISTEN_PEER_URLS, value: "{{ $peers }}://0.0.0.0:2380"}
            - {name: LOCKSTEP_INITIAL_ADVERTISE_PEER_URLS, value: "{{ $peers }}://$(LOCKSTEP_NAME).{{ $domain }}:2380"}
            - {name: LOCKSTEP_LISTEN_CLIENT_URLS, value: "{{ $clients }}://0.0.0.0:2379"}
            - {name: LOCKSTEP_ADVERTISE_CLIENT_URLS, value: "{{ $clients }}://$(LOCKSTEP_NAME).{{ $domain }}:2379"}
            # For kv in the container: this member.
            - {name: LOCKSTEP_ENDPOINTS, value: "{{ $clients }}://$(LOCKSTEP_NAME).{{ $domain }}:2379"}
            {{- if .Values.tls.client }}
            - {name: LOCKSTEP_CACERT, value: /etc/lockstep/client/ca.crt}
            - {name: LOCKSTEP_CERT_FILE, value: /etc/lockstep/client/tls.crt}
            - {name: LOCKSTEP_KEY_FILE, value: /etc/lockstep/client/tls.key}
            {{- end }}
            {{- if .Values.tls.peer }}
            - {name: LOCKSTEP_PEER_CERT_FILE, value: /etc/lockstep/peer/tls.crt}
            - {name: LOCKSTEP_PEER_KEY_FILE, value: /etc/lockstep/peer/tls.key}
            - {name: LOCKSTEP_PEER_TRUSTED_CA_FILE, value: /etc/lockstep/peer/ca.crt}
            # Only with certificates: without them, whoever reaches the peer port could ask to replace a member.
            - {name: LOCKSTEP_REPLACE_LOST_MEMBERS, value: "true"}
            {{- end }}
            {{- with .Values.jvmOptions }}
            - {name: LOCKSTEP_JVM_OPTIONS, value: {{ quote . }}}
            {{- end }}
          {{- with .Values.variablesFrom }}
          envFrom: [{secretRef: {name: {{ quote . }} }}]
          {{- end }}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          # Half an hour for a long log or a large snapshot.
          startupProbe:
            httpGet: {path: /livez, port: client, scheme: {{ upper $clients }}}
            periodSeconds: 2
            failureThreshold: 900
            timeoutSeconds: 5
          # A member that only lacks a leader is alive: restarting it would not help.
          livenessProbe:
            httpGet: {path: /livez, port: client, scheme: {{ upper $clients }}}
            periodSeconds: 10
            failureThreshold: 6
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: client, scheme: {{ upper $clients }}}
            periodSeconds: 5
            failureThreshold: 2
            timeoutSeconds: 5
          # The reason why a member does not start, in "kubectl describe pod".
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{- toYaml (.Values.resources | default dict) | nindent 12 }}
          {{- if semverCompare ">=1.27-0" .Capabilities.KubeVersion.Version }}
          # A member reads its memory limit only when it starts.
          resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]
          {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: tmp, mountPath: /tmp}
            {{- range $folder, $secret := .Values.tls }}{{ if $secret }}
            - {name: tls-{{ $folder }}, mountPath: /etc/lockstep/{{ $folder }}, readOnly: true}
            {{- end }}{{ end }}
            {{- /* A volume's name must be shorter than a secret's, and can't contain a dot. */}}
            {{- range $index, $secret := .Values.secrets }}
            - {name: secret-{{ $index }}, mountPath: /etc/lockstep/{{ $secret }}, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- range $folder, $secret := .Values.tls }}{{ if $secret }}
        - {name: tls-{{ $folder }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}{{ end }}
        {{- range $index, $secret := .Values.secrets }}
        - {name: secret-{{ $index }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ include "lockstep.templateSize" . }}}
