<!-- The first resource takes all that the node has; the other one asks for nothing and stays. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
        <nvpair id="o-placement_strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="alpha-u"><nvpair id="alpha-u-cpu" name="cpu" value="1"/></utilization>
      </node>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="big" class="ocf" provider="test" type="Agent">
        <utilization id="big-u"><nvpair id="big-u-cpu" name="cpu" value="1"/></utilization>
        <meta_attributes id="big-m">
          <nvpair id="big-m-0" name="priority" value="10"/>
        </meta_attributes>
      </primitive>
      <primitive id="small" class="ocf" provider="test" type="Agent">
        <meta_attributes id="small-m">
          <nvpair id="small-m-0" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="big" node="beta" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="small" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="small_start_0" operation_key="small_start_0" operation="start" transition-key="1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="big" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="big_monitor_0" operation_key="big_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="small" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="small_monitor_0" operation_key="small_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="big" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="big_monitor_0" operation_key="big_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
