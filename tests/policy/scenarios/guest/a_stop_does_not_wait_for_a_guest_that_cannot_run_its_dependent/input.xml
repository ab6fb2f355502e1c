<!-- The dependent is a machine itself, so it is never probed on a guest. -->
<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="f" class="stonith" type="fence_dummy"/>
      <primitive id="vm1" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vm1m">
          <nvpair id="vm1n" name="remote-node" value="g1"/>
        </meta_attributes>
      </primitive>
      <primitive id="vm2" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vm2m">
          <nvpair id="vm2n" name="remote-node" value="g2"/>
          <nvpair id="z" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="dbm"/>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o" first="db" then="vm2"/>
      <rsc_location id="l" rsc="db" node="n1" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="vm1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm1_last_0" operation_key="vm1_monitor_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="101"/>
          </lrm_resource>
          <lrm_resource id="vm2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm2_last_0" operation_key="vm2_monitor_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="101"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="102"/>
            <lrm_rsc_op id="db_last_failure_0" operation_key="db_monitor_10000" operation="monitor" call-id="3" rc-code="1" op-status="0" interval="10000" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="103"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="false" crmd="offline" join="down" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="vm1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm1_last_0" operation_key="vm1_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="102"/>
          </lrm_resource>
          <lrm_resource id="g1" class="ocf" provider="pacemaker" type="remote">
            <lrm_rsc_op id="g1_last_0" operation_key="g1_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="102"/>
          </lrm_resource>
          <lrm_resource id="vm2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm2_last_0" operation_key="vm2_monitor_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="101"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="101"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="g1" uname="g1" remote_node="true" in_ccm="true" node_fenced="0">
      <lrm id="g1">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="db_last_0" operation_key="db_monitor_0" operation="monitor" call-id="1" rc-code="7" op-status="0" interval="0" transition-key="1:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" last-rc-change="101"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
