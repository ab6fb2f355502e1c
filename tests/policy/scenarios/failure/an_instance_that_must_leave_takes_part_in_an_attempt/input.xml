<!-- The instance on alpha must leave. It would go to gamma if the failing instance there did not count, but only beta has room. -->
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
      <node id="gamma" uname="gamma"/>
    </nodes>
    <resources>
      <clone id="site-clone">
        <meta_attributes id="site-meta">
          <nvpair id="site-max" name="clone-max" value="2"/>
          <nvpair id="site-policy" name="failure-policy" value="retry"/>
        </meta_attributes>
        <group id="site">
          <primitive id="db" class="ocf" provider="test" type="Agent"/>
          <primitive id="web" class="ocf" provider="test" type="Agent"/>
        </group>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="s-alpha">
          <nvpair id="s-alpha-0" name="fail-count-web#start_0" value="INFINITY"/>
          <nvpair id="s-alpha-1" name="last-failure-web#start_0" value="1699999922"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_monitor_0" operation_key="web_monitor_0" operation="monitor" transition-key="2:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:1;2:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="2" rc-code="1" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="s-beta">
          <nvpair id="s-beta-0" name="fail-count-web#start_0" value="INFINITY"/>
          <nvpair id="s-beta-1" name="last-failure-web#start_0" value="1699999905"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_stop_0" operation_key="db_stop_0" operation="stop" transition-key="3:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_stop_0" operation_key="web_stop_0" operation="stop" transition-key="4:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="4" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="gamma" uname="gamma" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="gamma">
        <instance_attributes id="s-gamma">
          <nvpair id="s-gamma-0" name="fail-count-db#start_0" value="INFINITY"/>
          <nvpair id="s-gamma-1" name="last-failure-db#start_0" value="1699999922"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="gamma">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="5:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;5:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" transition-key="6:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;6:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="6" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
