{{- /* What depends on the state of the Kubernetes cluster. Tools that only render the chart find nothing there. */}}

{{- /* How many members bootstrapped the cluster. The number lasts as long as one of their disks does. */}}
{{- define "lockstep.founders" }}
{{- $name := .Release.Name }}
{{- $kept := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-founders" $name) | dig "data" "founders" 0 | int }}
{{- $founders := .Values.replicas }}
{{- range until $kept }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}{{ $founders = $kept }}{{ end }}
{{- end }}
{{- $founders = lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "founders" $founders }}
{{- .Values.founders | default $founders | int }}
{{- end }}

{{- /*
The members that an upgrade must wait for, separated by blanks. Kubernetes replaces pods from the highest number down, and waits for
each one. But it does not look at lower numbers: it would stop a ready member while one of those is down.
*/}}
{{- define "lockstep.awaited" }}
{{- $down := list }}
{{- $awaited := list }}
{{- range until (int .Values.replicas) }}
{{- $member := printf "%s-%d" $.Release.Name . }}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $member }}
{{- $ready := false }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $ready = true }}{{ end }}
{{- end }}
{{- if and $ready (not (dig "metadata" "deletionTimestamp" "" $pod)) }}{{ $awaited = $down }}{{ else }}{{ $down = append $down $member }}{{ end }}
{{- end }}
{{- join " " $awaited }}
{{- end }}

{{- /* The size in the template for disks, which Kubernetes does not let anybody change. */}}
{{- define "lockstep.templateSize" }}
{{- $size := .Values.storage.size }}
{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name | dig "spec" "volumeClaimTemplates" list }}
{{- $size = .spec.resources.requests.storage }}
{{- $class := dig "spec" "storageClassName" "" . }}
{{- if ne $class ($.Values.storage.className | default "") }}
{{- fail (printf "storage.className is %q and can't change: set it back, or restore a backup into a new release" $class) }}
{{- end }}
{{- end }}
{{- $size }}
{{- end }}

{{- /*
Not empty if the release admits clients from everywhere only because it always has. The charts up to 0.8.0 did, and an upgrade must
not cut off the clients of such a release.
*/}}
{{- define "lockstep.staysOpen" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $limited := dig "metadata" "annotations" "limits-clients" "" $set }}
{{- if and $set (not $limited) (not (kindIs "slice" .Values.clientNamespaces)) }}true{{ end }}
{{- end }}
