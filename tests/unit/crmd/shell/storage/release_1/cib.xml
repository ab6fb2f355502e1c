<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="4" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" cib-last-written="Fri Dec 25 20:53:27 2026" update-origin="node1" update-client="cibadmin" update-user="root">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-stonith-action" name="stonith-action" value="off"/>
        <nvpair id="option-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="example"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <primitive id="fencing" class="stonith" type="fence_netns">
        <instance_attributes id="fencing-params">
          <nvpair id="fencing-socket" name="socket" value="/run/power/socket"/>
          <nvpair id="fencing-hosts" name="pcmk_host_list" value="node1 node2 node3"/>
        </instance_attributes>
      </primitive>
      <primitive id="service" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="service-meta"/>
        <operations>
          <op id="service-monitor" name="monitor" interval="1s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="added" class="ocf" provider="heartbeat" type="Dummy">
        <meta_attributes id="added-meta"/>
        <operations>
          <op id="added-monitor" name="monitor" interval="1s" timeout="20s"/>
        </operations>
      </primitive>
    </resources>
    <constraints/>
    <alerts>
      <alert id="log" path="/srv/alert"/>
    </alerts>
  </configuration>
</cib>
