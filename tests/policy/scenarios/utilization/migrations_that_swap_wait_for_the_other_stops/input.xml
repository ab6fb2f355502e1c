<!-- big and small need each other's room, and big also needs that of web. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-placement-strategy" name="placement-strategy" value="utilization"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="alpha-utilization">
          <nvpair id="alpha-cpu" name="cpu" value="2"/>
        </utilization>
      </node>
      <node id="beta" uname="beta">
        <utilization id="beta-utilization">
          <nvpair id="beta-cpu" name="cpu" value="2"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_test"/>
      <primitive id="small" class="ocf" provider="test" type="Agent">
        <meta_attributes id="small-meta_attributes">
          <nvpair id="small-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="small-priority" name="priority" value="1"/>
        </meta_attributes>
        <utilization id="small-utilization">
          <nvpair id="small-cpu" name="cpu" value="1"/>
        </utilization>
      </primitive>
      <primitive id="big" class="ocf" provider="test" type="Agent">
        <meta_attributes id="big-meta_attributes">
          <nvpair id="big-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <utilization id="big-utilization">
          <nvpair id="big-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <utilization id="web-utilization">
          <nvpair id="web-cpu" name="cpu" value="1"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="big-alpha" rsc="big" node="alpha" score="INFINITY"/>
      <rsc_location id="small-beta" rsc="small" node="beta" score="INFINITY"/>
      <rsc_location id="web-beta" rsc="web" node="beta" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" transition-key="13:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;13:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="13" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="big" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="big_last_0" operation_key="big_monitor_0" operation="monitor" transition-key="14:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;14:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="14" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="small" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="small_last_0" operation_key="small_start_0" operation="start" transition-key="15:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;15:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="15" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" transition-key="16:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;16:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="16" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_test">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" transition-key="17:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;17:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="17" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="big" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="big_last_0" operation_key="big_start_0" operation="start" transition-key="18:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;18:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="18" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="small" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="small_last_0" operation_key="small_monitor_0" operation="monitor" transition-key="19:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;19:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="19" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" transition-key="20:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:7;20:1:7:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="20" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
