<!-- The ban of target-role=Stopped covers the node inside the bundle, too. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o-0" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="off" class="ocf" provider="test" type="Agent">
        <meta_attributes id="off-m">
          <nvpair id="off-m-0" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <bundle id="box">
        <podman image="i" replicas="1"/>
        <network control-port="3122"/>
        <primitive id="inner" class="ocf" provider="test" type="Agent"/>
      </bundle>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="box-podman-0" class="ocf" provider="heartbeat" type="podman">
            <lrm_rsc_op id="box-podman-0_monitor_0" operation_key="box-podman-0_monitor_0" operation="monitor" transition-key="3:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;3:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="3" rc-code="0" op-status="0" interval="0"/>
          </lrm_resource>
          <lrm_resource id="box-0" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="box-0_start_0" operation_key="box-0_start_0" operation="start" transition-key="4:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
