<!-- require-all=false and neither of two can run: the last must not start. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="one" class="ocf" provider="test" type="Agent">
        <meta_attributes id="one-m">
          <nvpair id="one-m-0" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="two" class="ocf" provider="test" type="Agent">
        <meta_attributes id="two-m">
          <nvpair id="two-m-0" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="last" class="ocf" provider="test" type="Agent">
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o"><resource_set id="s1" sequential="false" require-all="false"><resource_ref id="one"/><resource_ref id="two"/></resource_set><resource_set id="s2"><resource_ref id="last"/></resource_set></rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="one" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="one_monitor_0" operation_key="one_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="1" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="two" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="two_monitor_0" operation_key="two_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="3" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="last" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="last_monitor_0" operation_key="last_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="5" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="one" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="one_monitor_0" operation_key="one_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="two" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="two_monitor_0" operation_key="two_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="last" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="last_monitor_0" operation_key="last_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="6" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
