{{/* Refuses an upgrade that would be ignored or would split the cluster, before any pod stops. 'helm template' cannot check that. */}}
{{- define "waystation.checkUpgrade" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "waystation.name" .) -}}
{{- $change := dict "root" $ "set" . "was" dict "now" dict -}}
{{- range (first .spec.template.spec.containers).env }}{{ $_ := set $change.was .name (.value | default "") }}{{ end -}}
{{- range include "waystation.variables" $ | fromJsonArray }}{{ $_ := set $change.now .name (.value | default "") }}{{ end -}}
{{- include "waystation.checkFixedValues" $change -}}
{{- include "waystation.checkSecret" $change -}}
{{- include "waystation.checkTls" $change -}}
{{- if .status.replicas -}}
{{- $revisions := (lookup "apps/v1" "ControllerRevision" $.Release.Namespace "").items -}}
{{- include "waystation.checkRelease" (dict "root" $ "set" . "revisions" $revisions) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- define "waystation.checkFixedValues" -}}
{{- if ne (get .was "WAYSTATION_ADVERTISED_ADDRESS") (get .now "WAYSTATION_ADVERTISED_ADDRESS") -}}
{{- fail "clusterDomain cannot change, because it is part of the addresses by which the nodes know each other" -}}
{{- end -}}
{{- if ne (get .was "WAYSTATION_CLIENT_ACCESS_KEY") (get .now "WAYSTATION_CLIENT_ACCESS_KEY") -}}
{{- fail (printf "accessKey applies only at the installation. Keep it at %s, and create further client users in the console" (get .was "WAYSTATION_CLIENT_ACCESS_KEY")) -}}
{{- end -}}
{{- if ne ((first .set.spec.volumeClaimTemplates).spec.storageClassName | default "") .root.Values.storage.className -}}
{{- fail "storage.className cannot change, because Kubernetes keeps the volumes of a StatefulSet" -}}
{{- end -}}
{{- $size := dig "waystation.io/storage-size" .root.Values.storage.size (.set.metadata.annotations | default dict) -}}
{{- if ne $size .root.Values.storage.size -}}
{{- fail (printf "storage.size cannot change. Keep it at %s, and expand each PersistentVolumeClaim instead" $size) -}}
{{- end -}}
{{- end }}

{{/* Prints the name of the Secret in a volume of the running release. */}}
{{- define "waystation.mountedSecret" -}}
{{- range .set.spec.template.spec.volumes -}}
{{- if eq .name $.volume }}{{ if .projected }}{{ (first .projected.sources).secret.name }}{{ else }}{{ .secret.secretName }}{{ end }}{{ end -}}
{{- end -}}
{{- end }}

{{- define "waystation.checkSecret" -}}
{{- $was := include "waystation.mountedSecret" (dict "set" .set "volume" "secret") -}}
{{- $now := include "waystation.secret" .root -}}
{{- $old := (lookup "v1" "Secret" .root.Release.Namespace $was).data -}}
{{- /* Before its first set-up, a cluster may need another Secret to correct a value. */ -}}
{{- if and (ne $was $now) $old .set.status.readyReplicas -}}
{{- $new := (lookup "v1" "Secret" .root.Release.Namespace $now).data | default dict -}}
{{- range list "cluster-secret" "admin-password" "client-secret-key" -}}
{{- if ne (get $old .) (get $new .) -}}
{{- fail (printf "existingSecret can change only to a Secret with the same %s as in %s. Change that value in the console" . $was) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* A node that requires a CA refuses the nodes that do not have its certificates yet. */}}
{{- define "waystation.checkTls" -}}
{{- $hasOtherCertificates := ne (include "waystation.mountedSecret" (dict "set" .set "volume" "tls")) .root.Values.tls.secretName -}}
{{- $verified := get .was "WAYSTATION_TLS_TRUST" -}}
{{- $verifies := get .now "WAYSTATION_TLS_TRUST" -}}
{{- $isRolling := ne .set.status.currentRevision .set.status.updateRevision -}}
{{- if and .set.status.readyReplicas $hasOtherCertificates (or $verified $verifies) -}}
{{- fail "tls.secretName cannot change while the nodes verify each other's certificates. Upgrade with tls.verifyNodes=false, then with the new tls.secretName, and then with tls.verifyNodes=true" -}}
{{- end -}}
{{- if and .set.status.readyReplicas $isRolling (or $hasOtherCertificates (and $verifies (not $verified))) -}}
{{- fail "tls.secretName and tls.verifyNodes cannot take their next step before all pods have taken the last. Wait for it, or roll it back" -}}
{{- end -}}
{{- end }}

{{/* Running pods roll only from 1.2.0, finalized. Pods before that release have no hook, and only those of 1.2.0 probe with a query.
     The feature level is not visible here, so a cluster that has run an earlier release needs the operator's word for it. */}}
{{- define "waystation.checkRelease" -}}
{{- $node := first .set.spec.template.spec.containers -}}
{{- $ways := printf "Either stop all nodes with 'kubectl scale statefulset %s --replicas 0' and upgrade them together, or roll through each release up to 1.2.0 and run 'waystation cluster finalize-upgrade' after each" .set.metadata.name -}}
{{- if not $node.lifecycle -}}
{{- fail (printf "A rolling upgrade starts from release 1.2.0, but the pods run an earlier one. %s" $ways) -}}
{{- end -}}
{{- if and (contains "?" $node.readinessProbe.httpGet.path) (not .root.Values.finalized) -}}
{{- range .revisions -}}
{{- if and (regexMatch (printf "^%s-[a-z0-9]+$" $.set.metadata.name) .metadata.name) (not (first .data.spec.template.spec.containers).lifecycle) -}}
{{- fail (printf "A rolling upgrade starts from release 1.2.0, finalized. If 'waystation cluster status' shows feature level 6, add --set finalized=true. %s" $ways) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
