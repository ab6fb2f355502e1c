<!-- A state as the history stores it: the digests and the password are masked. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="fencer" class="stonith" type="fence_test">
        <meta_attributes id="fencer-m">
          <nvpair id="fencer-m-0" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="fencer-p">
          <nvpair id="fencer-p-0" name="key" value="new"/>
          <nvpair id="fencer-p-1" name="token" value="****"/>
        </instance_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-m">
          <nvpair id="web-m-0" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="s-alpha">
          <nvpair id="s-alpha-0" name="#node-unfenced" value="1700000000"/>
          <nvpair id="s-alpha-1" name="#digests-all" value="****"/>
          <nvpair id="s-alpha-2" name="#digests-secure" value="fencer:fence_test:27805f875ed903e300d355142bdaa972,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="fencer" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer_start_0" operation_key="fencer_start_0" operation="start" transition-key="1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="****"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" transition-key="1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;1:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="3" rc-code="0" op-status="0" interval="0" op-digest="****"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="s-beta">
          <nvpair id="s-beta-0" name="#node-unfenced" value="1700000000"/>
          <nvpair id="s-beta-1" name="#digests-all" value="****"/>
          <nvpair id="s-beta-2" name="#digests-secure" value="fencer:fence_test:cb4e6acb540803de671761d6ee4be108,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_monitor_0" operation_key="web_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="2" rc-code="7" op-status="0" interval="0" op-digest="****"/>
          </lrm_resource>
          <lrm_resource id="fencer" class="stonith" type="fence_test">
            <lrm_rsc_op id="fencer_monitor_0" operation_key="fencer_monitor_0" operation="monitor" transition-key="1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="4" rc-code="7" op-status="0" interval="0" op-digest="****"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
