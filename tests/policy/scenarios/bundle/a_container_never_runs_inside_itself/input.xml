<!-- A rule that prefers whatever is not alpha or beta means the container's own node, too. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <bundle id="web">
        <docker image="image" replicas="1"/>
        <network ip-range-start="10.0.0.10" control-port="3121"/>
        <primitive id="inner" class="ocf" provider="test" type="Agent"/>
      </bundle>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="web">
        <rule id="l-rule" score="INFINITY">
          <expression id="l-not-alpha" attribute="#uname" operation="ne" value="alpha"/>
          <expression id="l-not-beta" attribute="#uname" operation="ne" value="beta"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
